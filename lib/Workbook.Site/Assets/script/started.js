// The last part of the script. It tells support.js that all other parts have run.
document.documentElement.classList.add("started");
