(function folded() {
  // A link into something folded opens it.
  const open = () => {
    const target = document.getElementById(idIn(location.hash));
    for (let fold = target && target.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
    if (target) target.scrollIntoView();
  };
  addEventListener("hashchange", open);
  if (location.hash) open();
  // A long table stays in a box until the reader asks for all of it.
  document.addEventListener("click", event => {
    const button = event.target.closest(".all-rows");
    if (!button) return;
    button.previousElementSibling.classList.remove("tall");
    button.previousElementSibling.focus();
    button.remove();
  });
  // Paper cannot be unfolded. The story of a rule is printed only if the reader has opened it.
  addEventListener("beforeprint", () => document.querySelectorAll("details:not(.solution, .wb-rule, .rule)").forEach(fold => { fold.open = true; }));
})();
