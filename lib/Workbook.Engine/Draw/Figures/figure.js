// Draws one figure in place. `document.currentScript` is not to be relied on in editors, so the place is found by its content's hash.
(function (figure, hash, check, load) {
  function places() {
    return document.querySelectorAll('.wb-figure[data-figure="' + hash + '"]:not([data-drawn])');
  }

  // The text takes the color of the text around it, so a figure follows whatever theme the page has.
  function paint(place) {
    var color = getComputedStyle(place).color;
    if (place.dataset.color === color) return;
    place.dataset.color = color;
    window.Plotly.relayout(place, { 'font.color': color });
  }

  function explain(place, problem) {
    place.setAttribute('role', 'group');
    place.textContent = `This chart can't be drawn. ${problem} (${place.getAttribute('aria-label')})`;
  }

  async function drawIn(place) {
    place.dataset.drawn = 'true';
    place.textContent = '';
    await window.Plotly.newPlot(place, JSON.parse(JSON.stringify(figure)));
    const note = check(place);
    if (note) place.after(note);
    // Drawn, it has buttons: the words stay its name, and screen readers skip the shapes.
    place.setAttribute('role', 'group');
    place.querySelectorAll('svg.main-svg').forEach(svg => svg.setAttribute('aria-hidden', 'true'));
    paint(place);
    const again = () => { if (place.isConnected) paint(place); };
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', again);
    new MutationObserver(again).observe(document.documentElement, { attributes: true });
    new MutationObserver(again).observe(document.body, { attributes: true });
  }

  function draw() {
    return Promise.all(Array.from(places(), place => drawIn(place).catch(error => {
      window.Plotly?.purge(place);
      explain(place, error.message.split('\n')[0]);
    })));
  }

  function begin() {
    if (window.Plotly) return draw();
    return load().then(draw, () => places().forEach(place => explain(place, 'plotly.js could not be loaded: run the cell again, or go online.')));
  }

  // plotly.js keeps a browser busy for most of a second. A page that has it at hand gets it when the picture is near.
  if (!('workbookPlotly' in window) || window.Plotly) return begin();
  var near = new IntersectionObserver(function (entries) {
    if (!entries.some(function (entry) { return entry.isIntersecting; })) return;
    near.disconnect();
    begin();
  }, { rootMargin: '900px 0px' });
  places().forEach(function (place) { near.observe(place); });
  // Firefox runs no promise before it prints, so it prints the words, and not half a drawing. A page that can delay its print collects promises in `detail`.
  addEventListener('beforeprint', function (event) {
    var drawing = Promise.resolve().then(begin);
    if (event.detail) event.detail.push(drawing);
  });
})
