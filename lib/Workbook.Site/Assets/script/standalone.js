// The script of a page that is one file. It is for reading, so nothing here edits or runs a cell.
import "./reading/translation.js";
import "./stages/stages.js";
import "./reading/theme-switch.js";
import "./navigation/contents.js";
import "./reading/copying.js";
import "./reading/scrolling.js";
import "./study/predictions.js";
import "./reading/folds.js";
import "./reading/figures.js";
import "./reading/formulas.js";
import "./loading/later.js";
import "./reading/symbols.js";
import "./reading/details.js";
import "./reading/embedded-files.js";
import "./checks/protocol.js";
import "./reading/printing.js";
import "./started.js";

// Only a site has an address for each stage.
document.documentElement.classList.remove("presenting");
