import { svgTag } from "./markup.js";
import { interpolate, routineFlightTime } from "./stage-recording.js";
import { placeEnvelope, placeLabel } from "./stage-spacing.js";
/** @import { Stage } from "./stage.js" */
/** @import { Flight } from "./stage-data.js" */

// The links between the machines of a picture, and the messages on them.
const cross = () => svgTag("path", { class: "sg-cross", d: "M-6 -6l12 12M-6 6l12 -12" });

// A link can be named from either end.
export const isSameMove = (one, other) => one === other || one.replace(/^(cut|heal) (\S+) (\S+)$/, "$1 $3 $2") === other;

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
    const layout = JSON.stringify([centers, width]), { machines, links, flights } = this.stage.recording;
    if (layout === this.layout) return;
    Object.assign(this, { centers, width, layout });
    this.links.clear();
    this.linkLayer.replaceChildren();
    for (const group of links.split(",")) {
      const places = group.trim().split(" ").map(name => machines.indexOf(name));
      for (const one of places) for (const other of places) if (one < other) this.link(one, other);
    }
    for (const { sender, receiver } of flights.values()) this.link(sender, receiver);
  }

  // The distance by which a link bends around the machines in its way, and to which side.
  bend(one, other) {
    const { x: x1, y: y1 } = this.centers[one], { x: x2, y: y2 } = this.centers[other];
    const length = Math.hypot(x2 - x1, y2 - y1);
    const blocking = this.centers.filter((box, place) => box && place !== one && place !== other
      && Math.abs((box.x - x1) * (y2 - y1) + (box.y - y1) * (x1 - x2)) < 24 * length
      && (box.x - x1) * (box.x - x2) + (box.y - y1) * (box.y - y2) < 0);
    // A check's rows are tight, so even neighbors talk through the room between the rows.
    if (!blocking.length && !(this.stage.recording.ending && y1 === y2)) return 0;
    const isOnTop = [one, other].every(place => this.stage.picture.discs[place].closest(".sg-above"));
    const bendsLeft = y1 !== y2 && (Math.min(x1, x2) > this.width * 0.6 || x1 === x2 && x1 < this.width * 0.3);
    return (isOnTop || bendsLeft ? -1 : 1) * (blocking.length ? 64 + 24 * blocking.length : 44);
  }

  // Between machines in one column, a link is an arc in the room at their left. The more machines
  // it passes, the wider it swings.
  arc(one, other) {
    const boxes = this.centers.filter(Boolean), [start, end] = [this.centers[one], this.centers[other]];
    if (boxes.length < 3 || boxes.some(box => box.x !== start.x)) return null;
    const edge = start.x - 0.3 * start.width, passed = boxes.filter(({ y }) => (y - start.y) * (y - end.y) < 0).length;
    const swing = Math.min(130, edge - 6) * (passed + 1.6) / (boxes.length - 0.4), half = (end.y - start.y) / 2;
    const point = (share, aside = 0) =>
      [edge - (swing + aside) * Math.sin(share * Math.PI), start.y + half * (1 - Math.cos(share * Math.PI))];
    const d = `M${edge} ${start.y}A${swing} ${Math.abs(half)} 0 0 ${half > 0 ? 0 : 1} ${edge} ${end.y}`;
    return { d, point, length: 4 * (swing + Math.abs(half)), kind: "sg-network-link sg-arc" };
  }

  // Any other link is straight, or bends a little.
  curve(one, other) {
    const { x: x1, y: y1 } = this.centers[one], { x: x2, y: y2 } = this.centers[other];
    const length = Math.hypot(x2 - x1, y2 - y1) || 1, bend = this.bend(one, other);
    const point = (share, aside = 0) => {
      const off = (2 * share * (1 - share) * bend + aside) / length;
      return [x1 + (x2 - x1) * share + (y2 - y1) * off, y1 + (y2 - y1) * share + (x1 - x2) * off];
    };
    const d = `M${x1} ${y1}Q${point(0.5, bend / 2)} ${x2} ${y2}`;
    return { d, point, length, kind: "sg-network-link" };
  }

  link(...ends) {
    const [one, other] = ends.sort((left, right) => left - right), key = `${one} ${other}`;
    if (this.stage.picture.pen.route) return undefined;
    if (this.links.has(key) || !this.centers[one] || !this.centers[other]) return this.links.get(key);
    const { stage } = this, { d, point, length, kind } = this.arc(one, other) ?? this.curve(one, other);
    const names = `${stage.recording.machines[one]} ${stage.recording.machines[other]}`;
    const isCut = () => Boolean(stage.valueOf(one, "cuts")[other] || stage.valueOf(other, "cuts")[one]);
    const move = () => `${isCut() ? "heal" : "cut"} ${names}`;
    const root = svgTag("g", { class: kind, "data-ends": names, onclick: () => stage.move(move()) },
      svgTag("path", { class: "sg-wire", d }), svgTag("path", { class: "sg-reach", d }),
      svgTag("g", { transform: `translate(${point(0.5)})` }, cross()));
    this.linkLayer.append(root);
    this.links.set(key, { root, point, length, isCut, move });
    return this.links.get(key);
  }

  draw(wanted) {
    const busy = this.drawMessages(wanted);
    for (const link of this.links.values()) {
      link.root.classList.toggle("sg-cut", link.isCut());
      link.root.classList.toggle("sg-busy", busy.has(link));
      link.root.classList.toggle("sg-wanted", isSameMove(link.move(), wanted));
    }
  }

  // Gives the links that carry a message.
  drawMessages(wanted) {
    const { recording, now, chosen, guide } = this.stage;
    const shown = recording.toShown(now), recent = recording.toRun(shown - 2 * routineFlightTime);
    // A step that waits is a still picture, in which routine would be clutter. So is a check's end.
    const isStill = guide.isWaiting || recording.ending && now >= recording.end;
    const gone = new Set(this.dots.keys()), envelopes = new Map(), busy = new Set();
    for (const flight of recording.flights.values()) {
      if (flight.sent > now || flight.ended < recent || isStill && !flight.label) continue;
      const age = (shown - recording.toShown(flight.sent)) / routineFlightTime;
      const isAtCut = flight.isLost && flight.ended === flight.sent;
      let share = interpolate(flight.path, now, 0, 1);
      if (isAtCut) share = Math.min(1, age) / 2;
      else if (!flight.label && flight.path.length === 2) share = Math.min(share, age);
      const link = this.link(flight.sender, flight.receiver), place = this.placeOf(flight, link, share);
      if (!place || share >= 1 && !flight.isLost) continue;
      gone.delete(flight);
      busy.add(link);
      const dot = this.dots.get(flight) ?? this.dot(flight);
      if (flight.label)
        envelopes.set(dot, placeEnvelope(tried => this.placeOf(flight, link, tried), share, [...envelopes.values()]));
      const { x, y } = envelopes.get(dot) ?? { x: place[0], y: place[1] };
      dot.setAttribute("transform", `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
      dot.classList.toggle("sg-dropped", flight.isLost && (isAtCut ? age >= 1 : now >= flight.ended));
      dot.classList.toggle("sg-held", recording.isHeld(flight, now));
      dot.classList.toggle("sg-wanted", flight.key === chosen?.key || wanted.endsWith(this.stage.nameOf(flight)));
    }
    this.drawLabels(envelopes);
    for (const flight of gone) {
      this.dots.get(flight).remove();
      this.dots.delete(flight);
    }
    return busy;
  }

  /** @param {Flight} flight */
  placeOf({ sender, receiver }, link, share) {
    const { recording: { machines }, picture: { pen } } = this.stage;
    if (!link) return pen.route?.(machines[sender], machines[receiver], share);
    const rim = Math.min(0.35, 36 / link.length), far = rim + (1 - 2 * rim) * share;
    return sender < receiver ? link.point(far, 4) : link.point(1 - far, -4);
  }

  drawLabels(envelopes) {
    const taken = [...envelopes.values()], isStrict = Boolean(this.stage.recording.ending);
    for (const [{ lastChild: label }, envelope] of envelopes) {
      const box = placeLabel(label.textContent, envelope, taken, this.things, this.width, isStrict);
      label.setAttribute("display", box ? "inline" : "none");
      if (!box) continue;
      label.setAttribute("transform", `translate(${box.x - envelope.x} ${box.y - envelope.y})`);
      taken.push(box);
    }
  }

  /** @param {Flight} flight */
  dot(flight) {
    const dot = svgTag("g", {
      class: flight.label ? "sg-message" : "sg-message sg-routine", "data-hue": flight.hue,
      // Not a click: the message would have moved on before the finger lifts.
      onpointerdown: () => this.stage.choose(flight),
    }, svgTag("circle", { class: "sg-reach", r: 16 }),
    flight.label ? svgTag("path", { class: "sg-letter", d: "M-10 -7h20v14h-20zM-10 -7L0 1L10 -7" })
      : svgTag("circle", { class: "sg-dot", r: 3.5 }),
    cross(), svgTag("text", { y: 5 }, this.stage.people.inText(flight.label)));
    this.messageLayer.append(dot);
    this.dots.set(flight, dot);
    return dot;
  }
}
