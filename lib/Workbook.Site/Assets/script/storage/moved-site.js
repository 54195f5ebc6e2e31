import { answers } from "./answers.js";
import { codeHistory } from "./code-history.js";
import { savedCode } from "./code-store.js";
import { element, siteFolder } from "../element.js";
import { progress } from "./progress-store.js";
import { courseKey } from "./shared-storage.js";
import { isRecord } from "./stored-record.js";

// An instructor's course keeps its reader's work under the path of a folder. So when a site is
// opened from a new folder, it takes over the path of the folder that it has left. The work itself
// never moves, because a tab may still be writing to it. A copy takes nothing: a copy of a course
// has another identity (SiteIdentity.cs), and a copy of a site finds the original still in its
// place. In Firefox, no page can read what another path has stored.
(async function followMovedSite() {
  if (!siteFolder.startsWith("file:") || courseKey("") === "") return;
  const foldersKey = "workbook.folders.v1";

  // A folder's address leads to the identity of the site that was last opened there. Its path leads
  // to the path of its work, if that is another one.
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

  /** @type {(folder: string) => string} */
  const pathOf = folder => new URL(folder).pathname;
  /** @type {(folder: string) => string} */
  const workPathOf = folder => readFolders()[pathOf(folder)] ?? pathOf(folder);

  // All parts of the page have made their keys already.
  /** @param {string} identity */
  function reloadIfWorkIsElsewhere(identity) {
    if (readFolders()[siteFolder] === identity && courseKey("") !== ` ${workPathOf(siteFolder)}`) location.reload();
  }

  try {
    const identity = await loadIdentity(siteFolder);
    // A copy that has no work yet takes that of its original once the original is deleted.
    const isSettled = () => readFolders()[siteFolder] === identity && hasWork();
    if (!identity) return;
    addEventListener("storage", ({ key }) => { if (key === foldersKey) reloadIfWorkIsElsewhere(identity); });
    const left = isSettled() ? null : await findLeftFolder(identity);
    const folders = readFolders();
    // Another tab may have been faster.
    const isTaken = left && folders[left.folder] !== identity;
    if (isTaken || isSettled()) return reloadIfWorkIsElsewhere(identity);

    // Work that this folder already has may belong to an earlier build of the same course. So it
    // stays, unless its own site has turned up in the folder that this one has left.
    const isSwap = left?.newIdentity !== undefined && left.newIdentity === folders[siteFolder];
    if (left && (isSwap || !hasWork())) {
      folders[pathOf(siteFolder)] = workPathOf(left.folder);
      folders[pathOf(left.folder)] = workPathOf(siteFolder);
    }
    if (left) folders[left.folder] = isSwap ? left.newIdentity : undefined;
    folders[siteFolder] = identity;
    localStorage.setItem(foldersKey, JSON.stringify(folders));
    reloadIfWorkIsElsewhere(identity);
  } catch {
    // Forbidden storage holds no work, and a full one keeps it for the next attempt.
  }
})();
