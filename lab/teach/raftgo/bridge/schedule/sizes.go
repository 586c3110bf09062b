package schedule

// The numbers of sites and blocks in the student's code. The build generates this file.
const sites, blocks = 0, 0
