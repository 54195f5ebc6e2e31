// Leitner's boxes. An answer is { box, day }: its question's box, and the day on which it got there.
// Box 0 holds the missed questions, and box n asks again after this many days.
const boxIntervals = [0, 1, 3, 7, 16, 35, 75];
export const lastBox = boxIntervals.length - 1;

// The number of a day in the reader's time zone. A day begins at 4 o'clock, so a night is not two days.
export function studyDay(time = Date.now()) {
  return Math.floor((time / 60_000 - new Date(time).getTimezoneOffset() - 4 * 60) / (24 * 60));
}

// An answer from the future was given with a wrong clock, and must not hide its question until then.
export const daysUntilDue = ({ box, day }, today) => day > today ? 0 : Math.max(0, day + boxIntervals[box] - today);

// A right answer before its time proves nothing new.
export function nextBox(old, isRight, today) {
  if (isRight && old && daysUntilDue(old, today) > 0) return { box: old.box, day: old.day };
  return { box: isRight ? Math.min((old?.box ?? 0) + 1, lastBox) : 0, day: today };
}

export const standingOf = answer => !answer ? "new" : ["missed", "right"][answer.box] ?? "known";

export const shuffled = list => list.map(item => [Math.random(), item]).sort(([a], [b]) => a - b).map(([, item]) => item);

// The answered questions that come back today. Missed ones go first, and then the longest wait.
export const dueQuestions = (questions, today) => questions.filter(({ answer }) => answer && daysUntilDue(answer, today) === 0)
  .sort((a, b) => a.answer.box - b.answer.box || a.answer.at - b.answer.at);

// The questions without an answer: those of the main paths, and then those of the folds.
export const newQuestions = questions => shuffled(questions.filter(({ answer }) => !answer))
  .sort((a, b) => Number(b.isMain) - Number(a.isMain));
