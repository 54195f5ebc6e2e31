import { element, isMissing, isStandalone, scriptAddresses, siteFolder } from "../element.js";
import { offlineCacheName, offlinePageKey } from "./offline-names.js";

// Stores each visited page with its files, so that service-worker.js can show it without a network.
// A page is stored with the list of the files that it names. A file that no stored page names any
// more is deleted, so the files of an old site go as its pages are visited again.
export const offline = (function offline() {
  // The pages of `workbook serve` are always new, and must go when the server ends.
  const isServed = document.querySelector("script[src='/_live/live.js']") !== null;
  const isOn = !isStandalone && !isServed && location.protocol !== "file:"
    && "serviceWorker" in navigator && "caches" in window;
  const needsHeader = "workbook-needs";
  const openCache = () => caches.open(offlineCacheName(siteFolder));
  /** @param {string} address */
  const toAbsoluteUrl = address => new URL(address.split("#")[0], siteFolder).href;

  // Storage may be full or forbidden. The site then works as usual, but only online.
  /**
   * @template {unknown[]} Values
   * @template Result
   * @param {(...values: Values) => Promise<Result>} action
   * @returns {(...values: Values) => Promise<Result | null>}
   */
  function ignoreFailures(action) {
    return async (...values) => isOn ? action(...values).catch(() => null) : null;
  }

  /** @param {string} text */
  const findUrlsIn = text =>
    (text.match(/(assets|https:\/\/cdn\.jsdelivr\.net)\/[\w@./-]+/g) ?? []).map(toAbsoluteUrl);

  /** @type {(url: string, blob: Blob, needs?: string[]) => Promise<void>} */
  async function writeToCache(url, blob, needs) {
    /** @type {Record<string, string>} */
    const headers = { "content-type": blob.type };
    if (needs) headers[needsHeader] = [...new Set([url, ...needs])].join(" ");
    const cache = await openCache();
    await cache.put(url, new Response(blob, { headers }));
  }

  // These files come with the page, or are small. .NET, Plotly, MathJax and the search are stored
  // only when a reader needs them. So are the hundreds of pictures in the atlas. A file without a
  // hash in its address is never stored, because it could become stale.
  function listPageFiles() {
    const loadedUrls = [
      ...readAttributes("script[src]", "src"),
      ...readAttributes("link[rel=stylesheet]", "href"),
      ...readAttributes("img[src]", "src"),
    ].map(address => new URL(address, document.baseURI).href);
    const shouldPrefetch = document.body.matches(".lecture") && !navigator.connection?.saveData;
    const lazyUrls = shouldPrefetch ? listLazyFiles().map(toAbsoluteUrl) : [];
    const fontUrls = findUrlsIn(document.getElementById("fonts").textContent);

    /** @param {string} url */
    const isHashed = url => url.startsWith(siteFolder) && /\/assets\/|\?v=/.test(url);
    return [...new Set([...loadedUrls, ...fontUrls, ...lazyUrls])].filter(isHashed);
  }

  function listLazyFiles() {
    const presenterScripts = document.querySelector(".wb-stage") ? [scriptAddresses.present] : [];
    return [
      ...readAttributes("[data-later]", "data-later"),
      ...readAttributes("a[data-script]", "data-script"),
      scriptAddresses.editor,
      ...presenterScripts,
      ...findUrlsIn(document.querySelector("script[data-tasks]")?.textContent ?? ""),
    ];
  }

  /** @type {(selector: string, name: string) => string[]} */
  function readAttributes(selector, name) {
    return [...document.querySelectorAll(selector)].map(node => /** @type {string} */ (node.getAttribute(name)));
  }

  // The browser's own cache has most of these files already, so it answers without the network.
  /** @param {string} url */
  async function storeFile(url) {
    const cache = await openCache();
    if (await cache.match(url)) return;
    const response = await fetch(url, { cache: "force-cache", priority: "low" });
    if (!response.ok || isMissing(response)) throw new Error(`${url} is missing.`);
    await writeToCache(url, await response.blob());
  }

  async function deleteUnusedFiles() {
    const cache = await openCache();
    const requests = await cache.keys();
    const responses = await cache.matchAll();
    const neededUrls = new Set(responses.flatMap(response => response.headers.get(needsHeader)?.split(" ") ?? []));
    await Promise.all(requests.filter(({ url }) => !neededUrls.has(url)).map(request => cache.delete(request)));
  }

  /** @param {string[]} fileUrls */
  async function storePage(fileUrls) {
    const response = await fetch(location.href, { cache: "force-cache" });
    if (!response.ok) throw new Error("The page is missing.");
    const page = await response.blob();
    await writeToCache(offlinePageKey(location.href), page, [...findUrlsIn(await page.text()), ...fileUrls]);
    await deleteUnusedFiles();
    await Promise.all(fileUrls.map(storeFile));
  }

  /** @param {string[]} fileUrls */
  async function enableOfflineUse(fileUrls) {
    await Promise.all([navigator.serviceWorker.register(toAbsoluteUrl("service-worker.js")), storePage(fileUrls)]);
    await navigator.serviceWorker.ready;
    document.querySelector(".colophon")?.append(
      element("span", { class: "is-stored" }, " This page is stored on your device, so it also opens offline."));
  }

  /** @type {Promise<unknown> | null} */
  let whenEnabled = null;
  if (isOn) {
    const fileUrls = listPageFiles();
    document.head.append(element("link", { rel: "manifest", href: toAbsoluteUrl("manifest.webmanifest") }));
    const whenLoaded = new Promise(resolve => addEventListener("load", resolve));
    whenEnabled = whenLoaded.then(() => ignoreFailures(enableOfflineUse)(fileUrls));
  }

  return {
    isOn,

    // The addresses of the site's files that a text names.
    namedIn: findUrlsIn,

    // A stored file as a Blob; null or undefined if there is none.
    /** @type {(url: string) => Promise<Blob | null | undefined>} */
    read: ignoreFailures(async url => {
      const cache = await openCache();
      const response = await cache.match(url);
      return response?.blob();
    }),

    // Fetches and stores a file that the page names, before the reader needs it.
    /** @type {(address: string) => Promise<unknown>} */
    store: ignoreFailures(address => storeFile(toAbsoluteUrl(address))),

    // Stores files that no page names, until the next call with this name. Says whether it worked.
    /** @type {(name: string, urls: string[]) => Promise<boolean | null>} */
    keep: ignoreFailures(async (name, urls) => {
      await whenEnabled;
      await writeToCache(toAbsoluteUrl(name), new Blob(), urls);
      const distinctUrls = [...new Set(urls)];
      await Promise.all([navigator.serviceWorker.ready, ...distinctUrls.map(storeFile)]);
      return true;
    }),

    // Stores a file. A file that comes with a list of `needs` is kept, and keeps those files.
    write: ignoreFailures(writeToCache),
  };
})();
