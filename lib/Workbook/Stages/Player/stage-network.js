import { svgTag } from "./markup.js";
import { interpolate, routineFlightTime } from "./stage-recording.js";
import { placeEnvelope, placeLabel } from "./stage-spacing.js";
/** @import { Stage } from "./stage.js" */
/** @import { Flight } from "./stage-data.js" */

// The links between the machines of a picture, and the messages on them.
const createCrossMark = () => svgTag("path", { class: "sg-cross", d: "M-6 -6l12 12M-6 6l12 -12" });

// A link can be named from either end.
export const isSameMove = (move, other) =>
  move === other || move.replace(/^(cut|heal) (\S+) (\S+)$/, "$1 $3 $2") === other;

export class Network {
  centers = [];
  // The boxes of all that a label should not hide.
  things = [];
  width = 0;
  links = new Map();
  dots = new Map();
  linkLayer = svgTag("svg", { class: "sg-network-links", "aria-hidden": "true" });
  messageLayer = svgTag("svg", { class: "sg-messages", "aria-hidden": "true" });

  /** @param {Stage} stage */
  constructor(stage) { this.stage = stage; }

  clear() { this.layout = ""; }

  // `centers` has the box of each machine, and nothing for one that the picture leaves out.
  wire(centers, width) {
    const layout = JSON.stringify([centers, width]);
    const { machines, links, flights } = this.stage.recording;
    if (layout === this.layout) return;
    Object.assign(this, { centers, width, layout });
    this.links.clear();
    this.linkLayer.replaceChildren();
    for (const group of links.split(",")) {
      const places = group.trim().split(" ").map(name => machines.indexOf(name));
      for (const first of places) {
        for (const second of places) {
          if (first < second) this.link(first, second);
        }
      }
    }
    for (const { sender, receiver } of flights.values()) this.link(sender, receiver);
  }

  // The distance by which a link bends around the machines in its way, and to which side.
  measureBend(first, second) {
    const { x: x1, y: y1 } = this.centers[first];
    const { x: x2, y: y2 } = this.centers[second];
    const length = Math.hypot(x2 - x1, y2 - y1);
    // The cross product gives the distance from the line. The dot product is negative between its ends.
    const isNearLine = ({ x, y }) => Math.abs((x - x1) * (y2 - y1) + (y - y1) * (x1 - x2)) < 24 * length;
    const isBetweenEnds = ({ x, y }) => (x - x1) * (x - x2) + (y - y1) * (y - y2) < 0;
    const otherBoxes = this.centers.filter((box, place) => box && place !== first && place !== second);
    const obstacles = otherBoxes.filter(box => isNearLine(box) && isBetweenEnds(box));
    // A check's rows are tight, so even neighbors talk through the room between the rows.
    const isInRowOfCheck = this.stage.recording.ending && y1 === y2;
    if (!obstacles.length && !isInRowOfCheck) return 0;

    const isOnTop = [first, second].every(place => this.stage.picture.discs[place].closest(".sg-above"));
    const isAtRight = Math.min(x1, x2) > this.width * 0.6;
    const isUprightAtLeft = x1 === x2 && x1 < this.width * 0.3;
    const bendsLeft = y1 !== y2 && (isAtRight || isUprightAtLeft);
    const distance = obstacles.length ? 64 + 24 * obstacles.length : 44;
    return isOnTop || bendsLeft ? -distance : distance;
  }

  // Between machines in one column, a link is an arc in the room at their left. The more machines
  // it passes, the wider it swings.
  planArc(first, second) {
    const boxes = this.centers.filter(Boolean);
    const start = this.centers[first];
    const end = this.centers[second];
    if (boxes.length < 3 || boxes.some(box => box.x !== start.x)) return null;
    const edge = start.x - 0.3 * start.width;
    const passedCount = boxes.filter(({ y }) => (y - start.y) * (y - end.y) < 0).length;
    const swing = Math.min(130, edge - 6) * (passedCount + 1.6) / (boxes.length - 0.4);
    const halfHeight = (end.y - start.y) / 2;
    const point = (share, aside = 0) =>
      [edge - (swing + aside) * Math.sin(share * Math.PI), start.y + halfHeight * (1 - Math.cos(share * Math.PI))];
    const d = `M${edge} ${start.y}A${swing} ${Math.abs(halfHeight)} 0 0 ${halfHeight > 0 ? 0 : 1} ${edge} ${end.y}`;
    return { d, point, length: 4 * (swing + Math.abs(halfHeight)), kind: "sg-network-link sg-arc" };
  }

  // Any other link is straight, or bends a little.
  planCurve(first, second) {
    const { x: x1, y: y1 } = this.centers[first];
    const { x: x2, y: y2 } = this.centers[second];
    const length = Math.hypot(x2 - x1, y2 - y1) || 1;
    const bend = this.measureBend(first, second);
    const point = (share, aside = 0) => {
      const offset = (2 * share * (1 - share) * bend + aside) / length;
      return [x1 + (x2 - x1) * share + (y2 - y1) * offset, y1 + (y2 - y1) * share + (x1 - x2) * offset];
    };
    const d = `M${x1} ${y1}Q${point(0.5, bend / 2)} ${x2} ${y2}`;
    return { d, point, length, kind: "sg-network-link" };
  }

  // Gives the link between two machines, and draws it the first time.
  link(...ends) {
    const [first, second] = ends.sort((left, right) => left - right);
    const key = `${first} ${second}`;
    if (this.stage.picture.pen.route) return undefined;
    if (this.links.has(key) || !this.centers[first] || !this.centers[second]) return this.links.get(key);
    const { stage } = this;
    const { d, point, length, kind } = this.planArc(first, second) ?? this.planCurve(first, second);
    const names = `${stage.recording.machines[first]} ${stage.recording.machines[second]}`;
    const isCut = () => Boolean(stage.valueOf(first, "cuts")[second] || stage.valueOf(second, "cuts")[first]);
    const move = () => `${isCut() ? "heal" : "cut"} ${names}`;
    const root = svgTag("g", { class: kind, "data-ends": names, onclick: () => stage.move(move()) },
      svgTag("path", { class: "sg-wire", d }), svgTag("path", { class: "sg-reach", d }),
      svgTag("g", { transform: `translate(${point(0.5)})` }, createCrossMark()));
    this.linkLayer.append(root);
    this.links.set(key, { root, point, length, isCut, move });
    return this.links.get(key);
  }

  draw(wantedMove) {
    const busyLinks = this.drawMessages(wantedMove);
    for (const link of this.links.values()) {
      link.root.classList.toggle("sg-cut", link.isCut());
      link.root.classList.toggle("sg-busy", busyLinks.has(link));
      link.root.classList.toggle("sg-wanted", isSameMove(link.move(), wantedMove));
    }
  }

  // Gives the links that carry a message.
  drawMessages(wantedMove) {
    const { recording, now, chosen, guide } = this.stage;
    const shownTime = recording.toShown(now);
    const recentSince = recording.toRun(shownTime - 2 * routineFlightTime);
    // A step that waits is a still picture, in which routine would be clutter. So is a check's end.
    const isStill = guide.isWaiting || (recording.ending && now >= recording.end);
    const goneFlights = new Set(this.dots.keys());
    const envelopes = new Map();
    const busyLinks = new Set();
    for (const flight of recording.flights.values()) {
      if (flight.sent > now || flight.ended < recentSince || (isStill && !flight.label)) continue;

      const age = (shownTime - recording.toShown(flight.sent)) / routineFlightTime;
      const isAtCut = flight.isLost && flight.ended === flight.sent;
      let share = interpolate(flight.path, now, 0, 1);
      if (isAtCut) share = Math.min(1, age) / 2;
      else if (!flight.label && flight.path.length === 2) share = Math.min(share, age);
      const link = this.link(flight.sender, flight.receiver);
      const place = this.placeOf(flight, link, share);
      if (!place || (share >= 1 && !flight.isLost)) continue;

      goneFlights.delete(flight);
      busyLinks.add(link);
      const dot = this.dots.get(flight) ?? this.addDot(flight);
      if (flight.label) {
        const pointAt = otherShare => this.placeOf(flight, link, otherShare);
        envelopes.set(dot, placeEnvelope(pointAt, share, [...envelopes.values()]));
      }
      const { x, y } = envelopes.get(dot) ?? { x: place[0], y: place[1] };
      dot.setAttribute("transform", `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
      dot.classList.toggle("sg-dropped", flight.isLost && (isAtCut ? age >= 1 : now >= flight.ended));
      dot.classList.toggle("sg-held", recording.isHeld(flight, now));
      dot.classList.toggle("sg-wanted", flight.key === chosen?.key || wantedMove.endsWith(this.stage.nameOf(flight)));
    }
    this.drawLabels(envelopes);
    for (const flight of goneFlights) {
      this.dots.get(flight).remove();
      this.dots.delete(flight);
    }
    return busyLinks;
  }

  /** @param {Flight} flight */
  placeOf({ sender, receiver }, link, share) {
    const { recording: { machines }, picture: { pen } } = this.stage;
    if (!link) return pen.route?.(machines[sender], machines[receiver], share);
    const rimShare = Math.min(0.35, 36 / link.length);
    const linkShare = rimShare + (1 - 2 * rimShare) * share;
    return sender < receiver ? link.point(linkShare, 4) : link.point(1 - linkShare, -4);
  }

  drawLabels(envelopes) {
    const takenBoxes = [...envelopes.values()];
    const isStrict = Boolean(this.stage.recording.ending);
    for (const [dot, envelope] of envelopes) {
      const label = dot.lastChild;
      const box = placeLabel(label.textContent, envelope, takenBoxes, this.things, this.width, isStrict);
      label.setAttribute("display", box ? "inline" : "none");
      if (!box) continue;
      label.setAttribute("transform", `translate(${box.x - envelope.x} ${box.y - envelope.y})`);
      takenBoxes.push(box);
    }
  }

  /** @param {Flight} flight */
  addDot(flight) {
    const shape = flight.label
      ? svgTag("path", { class: "sg-letter", d: "M-10 -7h20v14h-20zM-10 -7L0 1L10 -7" })
      : svgTag("circle", { class: "sg-dot", r: 3.5 });
    const label = svgTag("text", { y: 5 }, this.stage.people.inText(flight.label));
    const dot = svgTag("g", {
      class: flight.label ? "sg-message" : "sg-message sg-routine", "data-hue": flight.hue,
      // Not a click: the message would have moved on before the finger lifts.
      onpointerdown: () => this.stage.choose(flight),
    }, svgTag("circle", { class: "sg-reach", r: 16 }), shape, createCrossMark(), label);
    this.messageLayer.append(dot);
    this.dots.set(flight, dot);
    return dot;
  }
}
