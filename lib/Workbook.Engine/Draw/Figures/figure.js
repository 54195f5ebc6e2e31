// Draws one figure in place. `document.currentScript` is unreliable in editors, so the place is
// found by its content's hash.
(function (figure, hash, checkChart, loadPlotly) {
  function findPlaces() {
    return document.querySelectorAll('.wb-figure[data-figure="' + hash + '"]:not([data-drawn])');
  }

  // The text takes the color of the text around it, so a figure follows whatever theme the page has.
  function adoptTextColor(place) {
    const color = getComputedStyle(place).color;
    if (place.dataset.color === color) return;
    place.dataset.color = color;
    window.Plotly.relayout(place, { 'font.color': color });
  }

  function showProblem(place, problem) {
    place.setAttribute('role', 'group');
    place.textContent = `This chart can't be drawn. ${problem} (${place.getAttribute('aria-label')})`;
  }

  async function drawIn(place) {
    place.dataset.drawn = 'true';
    place.textContent = '';
    await window.Plotly.newPlot(place, JSON.parse(JSON.stringify(figure)));
    const note = checkChart(place);
    if (note) place.after(note);
    // A drawn figure has buttons: the description stays its name, and screen readers skip the shapes.
    place.setAttribute('role', 'group');
    place.querySelectorAll('svg.main-svg').forEach(svg => svg.setAttribute('aria-hidden', 'true'));
    adoptTextColor(place);
    const onThemeChange = () => { if (place.isConnected) adoptTextColor(place); };
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', onThemeChange);
    new MutationObserver(onThemeChange).observe(document.documentElement, { attributes: true });
    new MutationObserver(onThemeChange).observe(document.body, { attributes: true });
  }

  function drawAll() {
    return Promise.all(Array.from(findPlaces(), place => drawIn(place).catch(error => {
      window.Plotly?.purge(place);
      showProblem(place, error.message.split('\n')[0]);
    })));
  }

  function loadAndDraw() {
    if (window.Plotly) return drawAll();
    const problem = 'plotly.js could not be loaded: run the cell again, or go online.';
    return loadPlotly().then(drawAll, () => findPlaces().forEach(place => showProblem(place, problem)));
  }

  // plotly.js keeps a browser busy for most of a second. A page that has it at hand gets it when the picture is near.
  if (!('workbookPlotly' in window) || window.Plotly) return loadAndDraw();
  const nearObserver = new IntersectionObserver(entries => {
    if (!entries.some(entry => entry.isIntersecting)) return;
    nearObserver.disconnect();
    loadAndDraw();
  }, { rootMargin: '900px 0px' });
  findPlaces().forEach(place => nearObserver.observe(place));

  // Firefox runs no promise before it prints, so it prints the words, and not half a drawing. A
  // page that can delay its print collects promises in `detail`.
  addEventListener('beforeprint', event => {
    const drawing = Promise.resolve().then(loadAndDraw);
    if (event.detail) event.detail.push(drawing);
  });
})
