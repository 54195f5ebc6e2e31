extern alias site;

// The engine and the site both compile these two files, and this program sees both copies.
global using BusyFiles = site::Workbook.Live.BusyFiles;
global using ColourFallbacks = site::Workbook.Draw.ColourFallbacks;

namespace Workbook.Cli;
