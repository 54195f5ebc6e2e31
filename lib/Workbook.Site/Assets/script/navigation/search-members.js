// Finds the source of a method or a property by its whole name, in any letter case:
// "rununtilleader", "RaftCluster.Start" or "cluster.Crash()". These names stay out of the engine,
// where their parts would crowd every search for a common word.

/** @typedef {{ address: string, section: string }} TypePlace */

/**
 * @template {TypePlace} Place
 * @param {Place[]} places
 * @param {(string | undefined)[]} memberLists For each place, a list like "Start:40 Crash:52".
 */
export function createMemberSearch(places, memberLists) {
  const members = memberLists.flatMap((list, index) => (list?.split(" ") ?? []).map(entry => {
    const [name, line] = entry.split(":");
    const type = places[index];
    return { type, name, line, fullName: `${type.section.split(" ").at(-1)}.${name}` };
  }));

  /** @param {string} words */
  return words => {
    const [, owner, wantedName] = /^(?:(?:\w+\.)*(\w+)\.|\.)?(\w+)(?:\(.*)?$/.exec(words.toLowerCase()) ?? [];
    const named = members.filter(({ name }) => name.toLowerCase() === wantedName);
    // The word before the dot may be a variable that is not named after its type.
    const owned = owner ? named.filter(({ fullName }) => fullName.toLowerCase().includes(`${owner}.`)) : [];
    const isQualified = owned.length > 0;
    return (isQualified ? owned : named).map(({ type, name, line, fullName }, index) => ({
      ...type,
      id: places.length + index,
      href: `${type.address}#L${line}`,
      section: fullName,
      text: "",
      terms: [name],
      member: { name, isQualified },
    }));
  };
}
