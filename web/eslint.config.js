// The configuration is in lint/, where its imports are installed.
export { default } from "./lint/config.js";
