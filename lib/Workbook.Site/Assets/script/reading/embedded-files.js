// A browser refuses to open a data: address, but it saves one. The address has the file's name
// (EmbeddedFiles.cs).
addEventListener("click", ({ target }) => {
  const link = target.closest?.("a[href^='data:']");
  const name = link && /^data:[^,]*;name=([^;,]+)/.exec(link.getAttribute("href"))?.[1];
  if (name) link.setAttribute("download", decodeURIComponent(name));
});

// Chromium leaves a frame empty if its address has more than 2 MB. A blob's address is short.
for (const frame of document.querySelectorAll("iframe")) {
  if (!frame.src.startsWith("data:") || frame.src.length < 2_000_000) continue;
  const [address, ...fragment] = frame.src.split("#");
  fetch(address).then(response => response.blob()).then(blob => {
    frame.src = [URL.createObjectURL(blob), ...fragment].join("#");
  });
}
