// A browser keeps progress and code under a lecture's name. They follow a lecture that is renamed.
const newNames = new Map([["07-what-clients-see", "07-linearizability"]]);

export const nameToday = lecture => newNames.get(lecture) ?? lecture;
