declare module "*?worker&inline" {
  const InlineWorker: new () => Worker;
  export default InlineWorker;
}

declare module "*/socket-peer.ts?worker&url" {
  const url: string;
  export default url;
}
