// A browser refuses to open a data: address, but it saves one. The address has the file's name
// (EmbeddedFiles.cs).
addEventListener("click", ({ target }) => {
  const link = target.closest?.("a[href^='data:']");
  const name = link && /^data:[^,]*;name=([^;,]+)/.exec(link.getAttribute("href"))?.[1];
  if (name) link.setAttribute("download", decodeURIComponent(name));
});
