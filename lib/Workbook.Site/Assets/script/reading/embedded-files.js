// A file that the page uses several times is kept in a style (RepeatedFiles.cs). With an address of
// its own, a picture can also be copied and saved.
for (const style of document.querySelectorAll("style[data-copy]")) {
  const address = style.textContent.split('url("')[1].split('"')[0];
  const mark = `[data-copy="${style.dataset.copy}"]`;
  for (const link of document.querySelectorAll(`a${mark}`)) link.setAttribute("href", address);
  loadAsBlob(address).then(blobAddress => {
    for (const picture of document.querySelectorAll(`img${mark}`)) picture.setAttribute("src", blobAddress);
    style.remove();
  });
}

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
  loadAsBlob(frame.src).then(address => { frame.src = address; });
}

/** @param {string} dataAddress */
async function loadAsBlob(dataAddress) {
  const [address, ...fragment] = dataAddress.split("#");
  const response = await fetch(address);
  return [URL.createObjectURL(await response.blob()), ...fragment].join("#");
}
