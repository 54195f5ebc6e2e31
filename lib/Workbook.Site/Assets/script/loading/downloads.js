import { isMissing, isStandalone, siteFolder } from "../element.js";
import { offline } from "./offline.js";
/** @import { ButtonAction, Download, DownloadProgress, LoadedScript, OnProgress, Transfer } from "../types.js" */

// Loads every script that a page needs later: .NET, the editor, the search, Plotly, MathJax,
// pictures and the notebook. From a server, a script is fetched first, so that its bytes can be
// counted. A page that was opened from a file can only name a script in an element.
//
// An address may end in `#` and the file's size in bytes. Each download is tried once at a time,
// and again by the next call after a failure.
export const downloads = (function downloads() {
  // A download has stalled when no byte has come for this long. A slow line is not a stalled one.
  const stallTimeoutMs = 20_000;
  /** @type {Map<string, Download>} */
  const filesByUrl = new Map();
  /** @type {Set<() => void>} */
  const watchers = new Set();

  class DownloadError extends Error {
    /** @param {string} message */
    constructor(message, isGone = false) {
      super(message);
      this.isGone = isGone;
    }

    // The text and the action of the button that helps.
    /** @type {(retry: () => void) => ButtonAction} */
    offer(retry) { return this.isGone ? ["Reload the page", () => location.reload()] : ["Try again", retry]; }
  }

  // The name of a file has the hash of its content, so a new site no longer has the old names.
  const createGoneError = () =>
    new DownloadError("The site has changed since this page was loaded. Reload the page.", /* isGone */ true);

  /** @type {(url: string, file: Partial<Transfer> & { received: number }, cache: RequestCache) => Promise<Blob>} */
  async function fetchBlob(url, file, cache) {
    const aborter = new AbortController();
    const chunks = [];
    /** @type {number | undefined} */
    let timer;
    let response;
    // A browser opens only a few connections to a server. A file that waits for one has not stalled
    // while other files get bytes.
    function restartTimer() {
      clearTimeout(timer);
      timer = setTimeout(() => aborter.abort(), stallTimeoutMs);
    }
    restartTimer();
    watchers.add(restartTimer);
    try {
      response = await fetch(url, { signal: aborter.signal, cache });
      if (isMissing(response)) throw createGoneError();
      if (!response.ok) throw new DownloadError(`The server answered with error ${response.status}.`);
      file.sent = Number(response.headers.get("content-length")) || file.size;
      const reader = /** @type {ReadableStream<Uint8Array<ArrayBuffer>>} */ (response.body).getReader();
      for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
        chunks.push(chunk.value);
        file.received += chunk.value.length;
        notifyWatchers();
      }
      return new Blob(chunks, { type: "text/javascript" });
    } catch (error) {
      if (error instanceof DownloadError) throw error;
      if (aborter.signal.aborted) throw new DownloadError("The download has stalled. Check your connection.");
      if (response) throw new DownloadError("The download broke off. Check your connection.");
      throw new DownloadError(
        "The site can't be reached, and this part works offline only after it has been loaded once.");
    } finally {
      watchers.delete(restartTimer);
      clearTimeout(timer);
    }
  }

  function notifyWatchers() {
    for (const watcher of watchers) watcher();
  }

  /** @type {(src: string, properties?: object) => Promise<LoadedScript>} */
  function runScript(src, properties) {
    return new Promise((resolve, reject) => {
      const script = Object.assign(document.createElement("script"), { src, ...properties });
      script.onload = () => resolve(/** @type {LoadedScript} */ (script));
      script.onerror = () => {
        script.remove();
        if (src.startsWith("file:")) reject(createGoneError());
        else reject(new DownloadError("The script did not arrive intact. Check your connection."));
      };
      document.head.append(script);
    });
  }

  /** @type {(blob: Blob, properties?: object) => Promise<LoadedScript>} */
  async function runBlob(blob, properties) {
    const src = URL.createObjectURL(blob);
    try {
      return await runScript(src, properties);
    } finally {
      URL.revokeObjectURL(src);
    }
  }

  // A page that is one file holds each script as gzip in Base64 (PackedScript.cs).
  /** @param {string} url */
  async function unpack(url) {
    const packed = document.querySelector(`script[data-file="${url.slice(siteFolder.length)}"]`);
    if (!packed) throw new DownloadError("This file lacks that part.");
    const text = atob(packed.textContent);
    const bytes = new Uint8Array(text.length).map((_, index) => text.charCodeAt(index));
    const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
    return new Response(stream, { headers: { "content-type": "text/javascript;charset=utf-8" } }).blob();
  }

  /** @type {(url: string, file: Transfer, integrity?: string) => Promise<LoadedScript>} */
  async function fetchAndRun(url, file, integrity) {
    if (isStandalone) return runBlob(await unpack(url));
    const integrityCheck = integrity ? { integrity, crossOrigin: "anonymous" } : {};
    if (location.protocol === "file:") return runScript(url, integrityCheck);
    const stored = await offline.read(url);
    const blob = stored ?? await fetchBlob(url, file, "default");
    const script = await runBlob(blob, integrityCheck);
    if (!stored) await offline.write(url, blob);
    return script;
  }

  /** @type {(address: string, integrity?: string) => Download} */
  function beginDownload(address, integrity) {
    const [name, size = 0] = address.split("#");
    const url = new URL(name, siteFolder).href;
    if (!filesByUrl.has(url)) {
      // `sent` is the size on the line, which is smaller if the server compresses.
      const file = /** @type {Download} */ ({ size: Number(size), received: 0, sent: 0, isDone: false });
      file.script = fetchAndRun(url, file, integrity).then(script => {
        Object.assign(file, { received: file.size, isDone: true });
        notifyWatchers();
        return script;
      }, error => {
        filesByUrl.delete(url);
        throw error;
      });
      filesByUrl.set(url, file);
    }
    return /** @type {Download} */ (filesByUrl.get(url));
  }

  // The share that has come, if known, and the same in words. The size on the line is estimated from
  // the files that the server has begun to send.
  /** @type {(files: Transfer[]) => DownloadProgress} */
  function progressOf(files) {
    /** @type {(someFiles: Transfer[], name: "size" | "received" | "sent") => number} */
    const sumField = (someFiles, name) => someFiles.reduce((total, file) => total + file[name], 0);
    const size = sumField(files, "size");
    const begunFiles = files.filter(file => file.sent > 0 && file.size > 0);
    if (size === 0) return { share: null, amount: "" };
    const share = Math.min(1, sumField(files, "received") / size);
    if (begunFiles.length === 0) return { share, amount: "" };

    const totalBytes = size * sumField(begunFiles, "sent") / sumField(begunFiles, "size");
    const unit = totalBytes < 1e6 ? { name: "KB", bytes: 1e3, digits: 0 } : { name: "MB", bytes: 1e6, digits: 1 };
    /** @param {number} bytes */
    const formatBytes = bytes => (bytes / unit.bytes).toFixed(unit.digits);
    return { share, amount: `${formatBytes(share * totalBytes)} of ${formatBytes(totalBytes)} ${unit.name}, once` };
  }

  return {
    // Runs the scripts, in any order, and returns their elements. `onProgress` is called only if
    // something is missing. A script from another site must have the hash `integrity`.
    /** @type {(addresses: string[], onProgress?: OnProgress, integrity?: string) => Promise<LoadedScript[]>} */
    async load(addresses, onProgress, integrity) {
      const files = addresses.map(address => beginDownload(address, integrity));
      const missingFiles = files.filter(file => !file.isDone);
      const watcher = () => onProgress?.(progressOf(missingFiles));
      if (missingFiles.length > 0) {
        watchers.add(watcher);
        watcher();
      }
      try {
        return await Promise.all(files.map(file => file.script));
      } finally {
        watchers.delete(watcher);
      }
    },

    // Runs the newest version of a small script whose name has no hash, and returns its element.
    /** @param {string} address */
    async loadNewest(address) {
      const url = new URL(address, siteFolder).href;
      if (location.protocol === "file:") return runScript(url);
      const blob = await fetchBlob(url, { received: 0 }, "no-cache").catch(async error => {
        const stored = await offline.read(url);
        if (!stored || error.isGone) throw error;
        return stored;
      });
      await offline.write(url, blob, offline.namedIn(await blob.text()));
      return runBlob(blob);
    },
  };
})();
