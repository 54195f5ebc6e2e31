// Each of these modules adds its views to the table in pen.js.
import "./chain-view.js";
import "./control-view.js";
import "./events-view.js";
import "./frame-view.js";
import "./graph-view.js";
import "./ladder-view.js";
import "./line-chart-view.js";
import "./machine-view.js";
import "./pile-view.js";
import "./processes-view.js";
import "./quorum-view.js";
import "./ring-view.js";
import "./rows-view.js";
import "./scale-view.js";
import "./shores-view.js";
import "./tabs-view.js";
import "./timeline-view.js";
