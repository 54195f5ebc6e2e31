// TypeScript declares only the globals that all kinds of workers have.
declare const registration: ServiceWorkerGlobalScope["registration"];
declare const skipWaiting: ServiceWorkerGlobalScope["skipWaiting"];
declare function addEventListener(name: "fetch", listener: (event: FetchEvent) => void): void;
