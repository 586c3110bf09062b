/** Lets the user page through the step-by-step explanation of a failure, with buttons or the arrow keys. */
export function watchStory() {
  const story = document.getElementById('story');
  if (story === null) return;
  const pictures = [...story.querySelectorAll('[data-picture]')];
  const messages = [...story.querySelectorAll('[data-messages]')];
  const buttons = [...story.querySelectorAll('[data-to]')];
  const nextButton = document.getElementById('story-next');
  const restartLabel = nextButton.textContent;
  const next = nextButton.lang === 'zh' ? nextButton.dataset.nextZh : nextButton.dataset.next;
  let now = pictures.length - 1;
  const show = (at) => {
    now = (at + pictures.length) % pictures.length;
    for (const position of pictures.keys()) {
      pictures[position].hidden = position !== now;
      if (position in messages) messages[position].hidden = position !== now;
      buttons[position].ariaCurrent = position === now ? 'step' : null;
    }
    nextButton.textContent = now === pictures.length - 1 ? restartLabel : next;
  };
  for (const [at, button] of buttons.entries()) button.addEventListener('click', () => show(at));
  nextButton.addEventListener('click', () => show(now + 1));
  document.getElementById('story-back').addEventListener('click', () => show(now - 1));
  document.addEventListener('keydown', (event) => {
    const isTaken = event.target.closest?.('canvas, input, select, [tabindex="0"]') != null;
    if (isTaken || event.ctrlKey || event.altKey || event.metaKey || event.shiftKey) return;
    if (event.key !== 'ArrowRight' && event.key !== 'ArrowLeft') return;
    event.preventDefault();
    show(now + (event.key === 'ArrowRight' ? 1 : -1));
  });
}
