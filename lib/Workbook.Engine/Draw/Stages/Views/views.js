// Each of these modules adds its views to the table in pen.js.
import "./control-view.js";
import "./frame-view.js";
import "./machine-view.js";
import "./rows-view.js";
import "./shores-view.js";
