/** The version of Python in the tutorial's page. Autograders and workflows install it, so that the same code runs. */
export const pagePython = '3.14';
