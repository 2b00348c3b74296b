// Makes the cells of a table's body pressable, by mouse and keyboard. A term has thousands of
// cells, so the body handles all events, and only one cell at a time is a stop for the Tab key.

import type { RefObject } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

interface GridProps {
  ref: RefObject<HTMLTableSectionElement | null>;
  onClick: (event: MouseEvent) => void;
  onKeyDown: (event: KeyboardEvent) => void;
}

const findCell = ({ target }: Event): HTMLTableCellElement | null =>
  (target as Element).closest<HTMLTableCellElement>("td, th");

const getRow = (cell: HTMLTableCellElement): HTMLTableRowElement =>
  cell.parentElement as HTMLTableRowElement;

/** Returns the cell that a key leads to: null at the table's edge, and undefined for other keys. */
function findNeighbour(cell: HTMLTableCellElement, key: string): Element | null | undefined {
  const row = getRow(cell);
  const [before, after] = [cell.previousElementSibling, cell.nextElementSibling];
  const isMirrored = document.dir === "rtl";
  return {
    ArrowLeft: isMirrored ? after : before,
    ArrowRight: isMirrored ? before : after,
    ArrowUp: row.previousElementSibling?.children[cell.cellIndex] ?? null,
    ArrowDown: row.nextElementSibling?.children[cell.cellIndex] ?? null,
    Home: row.firstElementChild,
    End: row.lastElementChild,
  }[key];
}

/**
 * Returns the attributes of a `tbody` whose cells can be pressed from the column `first` on.
 * `onPress` gets the row, and the column counted from there.
 */
export function useCellGrid(
  first: number,
  onPress: (row: number, column: number) => void,
): GridProps {
  const ref = useRef<HTMLTableSectionElement>(null);
  const stop = useRef<Element | undefined>(undefined);
  function moveStop(cell: Element | undefined): void {
    cell?.setAttribute("tabindex", "0");
    if (stop.current !== cell) stop.current?.setAttribute("tabindex", "-1");
    stop.current = cell;
  }
  // A search can take the stop's row away.
  useLayoutEffect(() => {
    if (!stop.current?.isConnected) moveStop(ref.current?.rows[0]?.cells[first]);
  });
  function focusCell(cell: Element): void {
    moveStop(cell);
    (cell as HTMLElement).focus({ preventScroll: true });
    cell.scrollIntoView({ block: "nearest", inline: "nearest" });
  }
  function pressCell(cell: HTMLTableCellElement | null): void {
    if (!cell || cell.cellIndex < first) return;
    // A dialog returns the focus to where it was.
    focusCell(cell);
    onPress(getRow(cell).sectionRowIndex, cell.cellIndex - first);
  }
  function onKeyDown(event: KeyboardEvent): void {
    const cell = findCell(event);
    if (!cell || event.altKey || event.ctrlKey || event.metaKey) return;
    const next = findNeighbour(cell, event.key);
    const isPress = event.key === "Enter" || event.key === " ";
    if (next === undefined && !isPress) return;
    event.preventDefault();
    // The same keys step through the lesson.
    event.stopPropagation();
    if (next) focusCell(next);
    if (isPress) pressCell(cell);
  }
  return { ref, onClick: (event) => pressCell(findCell(event)), onKeyDown };
}
