// Plotly silently leaves out what it can't draw. This throws if a chart is empty, and returns a
// sentence if it lacks a part.
(function (plot) {
  function hasMarks(points) {
    const { trace, hierarchy } = points[0];
    if (trace.visible !== true) return trace.visible === 'legendonly';
    if (['sunburst', 'treemap', 'icicle'].includes(trace.type)) return Boolean(hierarchy);
    if (!['scatter', 'bar'].includes(trace.type)) return true;
    const { xaxis, yaxis } = plot._fullLayout._plots[trace.xaxis + trace.yaxis];
    // Plotly's `c2p` turns a value into pixels.
    return points.some(point => Number.isFinite(xaxis.c2p(point.x) + yaxis.c2p(point.y)));
  }

  const hasValues = member => Array.isArray(member) && member.some(value => value !== null);
  const tracesWithData = plot.data.filter(trace => trace.visible !== false && Object.values(trace).some(hasValues));
  const drawnTraces = plot.calcdata.filter(hasMarks).map(points => plot.data[points[0].trace.index]);
  const lostCount = tracesWithData.filter(trace => !drawnTraces.includes(trace)).length;
  const reason = `plotly.js ${window.Plotly.version} can't use the type or the values `
    + `of ${lostCount} of its ${plot.data.length} series.`;
  if (lostCount > 0 && drawnTraces.length > 0) return `A part of this chart can't be drawn. ${reason}`;
  if (lostCount > 0) throw new Error(reason);
  if (drawnTraces.length === 0 && !plot.layout.annotations && !plot.layout.shapes) throw new Error('It has no data.');
  return null;
})
