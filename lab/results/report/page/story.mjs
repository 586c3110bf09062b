/** Steps through the story of a failure, by its buttons and by the arrow keys. */
export function watchStory() {
  const story = document.getElementById('story');
  if (story === null) return;
  const pictures = [...story.querySelectorAll('[data-picture]')];
  const messages = [...story.querySelectorAll('[data-messages]')];
  const buttons = [...story.querySelectorAll('[data-to]')];
  const on = document.getElementById('story-on');
  const again = on.textContent;
  const next = on.lang === 'zh' ? on.dataset.nextZh : on.dataset.next;
  let now = pictures.length - 1;
  const show = (at) => {
    now = (at + pictures.length) % pictures.length;
    for (const place of pictures.keys()) {
      pictures[place].hidden = place !== now;
      if (place in messages) messages[place].hidden = place !== now;
      buttons[place].ariaCurrent = place === now ? 'step' : null;
    }
    on.textContent = now === pictures.length - 1 ? again : next;
  };
  for (const [at, button] of buttons.entries()) button.addEventListener('click', () => show(at));
  on.addEventListener('click', () => show(now + 1));
  document.getElementById('story-back').addEventListener('click', () => show(now - 1));
  document.addEventListener('keydown', (event) => {
    const isTaken = event.target.closest?.('canvas, input, select, [tabindex="0"]') != null;
    if (isTaken || event.ctrlKey || event.altKey || event.metaKey || event.shiftKey) return;
    if (event.key !== 'ArrowRight' && event.key !== 'ArrowLeft') return;
    event.preventDefault();
    show(now + (event.key === 'ArrowRight' ? 1 : -1));
  });
}
