/** For this visit, a teacher can have every experiment open hidden: the class already sees the screen. */
export const classroom = $state({ guessesFirst: false });
