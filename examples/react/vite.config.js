// Vite 7 loses the encryption worker's file when it pre-bundles the client, and logs a warning at the first call.
export default { optimizeDeps: { exclude: ["@hubbub/client"] } };
