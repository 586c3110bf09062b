/** Room for a whole repository with its vendored libraries, but not for an archive that fills the disk. */
export const submissionLimits = { entriesMax: 50_000, bytesMax: 2 ** 30 };
