import { answers } from "./answers.js";
import { codeHistory } from "./code-history.js";
import { savedCode } from "./code-store.js";
import { element, siteFolder } from "../element.js";
import { progress } from "./progress-store.js";
import { courseKey, workKeyNames } from "./shared-storage.js";
import { isRecord } from "./stored-record.js";

// An instructor's course keeps its reader's work under the path of its folder. So when a site is
// opened from a new folder, it takes over the work from the folder that it has left. A copy takes
// nothing: a copy of a course has another identity (SiteIdentity.cs), and a copy of a site finds
// the original still in its place. In Firefox, no page can read what another path has stored.
(async function followMovedSite() {
  if (!siteFolder.startsWith("file:") || courseKey("") === "") return;
  /** @typedef {[key: string, text: string | null]} Entry */
  const foldersKey = "workbook.folders.v1";

  // The identity of the site that was last opened from each folder.
  /** @type {() => Record<string, string | undefined>} */
  const readFolders = () => JSON.parse(localStorage.getItem(foldersKey)) ?? {};

  // The identity of the site that a folder has now. A page from a file can't fetch, but it can load
  // a script.
  /** @type {(folder: string) => Promise<string | undefined>} */
  const loadIdentity = folder => new Promise(resolve => {
    const script = element("script", { src: new URL("assets/identity.js", folder) });
    script.onload = script.onerror = () => {
      script.remove();
      resolve(script.dataset.identity);
    };
    document.head.append(script);
  });

  // A folder that this site has left, and the site that is there now.
  /** @param {string} identity */
  async function findLeftFolder(identity) {
    for (const [folder, lastIdentity] of Object.entries(readFolders()).reverse()) {
      if (lastIdentity !== identity || !folder.startsWith("file:")) continue;
      const newIdentity = await loadIdentity(folder);
      if (newIdentity !== identity) return { folder, newIdentity };
    }
    return null;
  }

  /** @type {(value: unknown) => boolean} */
  const hasText = value =>
    isRecord(value) || Array.isArray(value) ? Object.values(value).some(hasText) : typeof value === "string";

  // The last place doesn't count, because this page may have noted it just now.
  const hasWork = () =>
    [{ ...progress.read(), last: null }, answers.read(), savedCode.read(), codeHistory.read()].some(hasText);

  // Changes all of these keys, or none if the storage is full. Null removes a key.
  /** @param {Entry[]} entries */
  function replaceEntries(entries) {
    /** @param {Entry[]} newEntries */
    function write(newEntries) {
      for (const [key] of newEntries) localStorage.removeItem(key);
      for (const [key, text] of newEntries) if (text !== null) localStorage.setItem(key, text);
    }
    /** @type {Entry[]} */
    const oldEntries = entries.map(([key]) => [key, localStorage.getItem(key)]);
    try {
      write(entries);
    } catch {
      write(oldEntries);
    }
  }

  // The entries with which this folder and another one swap their work.
  /** @type {(folder: string) => Entry[]} */
  const swapWorkWith = folder => workKeyNames.flatMap(name => {
    const key = courseKey(name);
    const otherKey = `${name} ${new URL(folder).pathname}`;
    return [[key, localStorage.getItem(otherKey)], [otherKey, localStorage.getItem(key)]];
  });

  try {
    const identity = await loadIdentity(siteFolder);
    // A copy that has no work yet takes that of its original once the original is deleted.
    const isSettled = () => readFolders()[siteFolder] === identity && hasWork();
    if (!identity || isSettled()) return;
    const left = await findLeftFolder(identity);
    const folders = readFolders();
    // Another tab may have been faster.
    if (isSettled()) return;

    // Work that this folder already has may belong to an earlier build of the same course. So it
    // stays, unless its own site has turned up in the folder that this one has left.
    const isSwap = left?.newIdentity !== undefined && left.newIdentity === folders[siteFolder];
    const changes = left && (isSwap || !hasWork()) ? swapWorkWith(left.folder) : [];
    if (left) folders[left.folder] = isSwap ? left.newIdentity : undefined;
    folders[siteFolder] = identity;
    replaceEntries([...changes, [foldersKey, JSON.stringify(folders)]]);
    // To the rest of the page, this looks like a change from another tab.
    for (const [key] of changes) dispatchEvent(new StorageEvent("storage", { key }));
  } catch {
    // Forbidden storage holds no work.
  }
})();
