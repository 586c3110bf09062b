// Checks the history of a queue, stack or set repeatedly for half a second, and reports the fastest round.
// bench/peers/porcupine/main.go describes the format of the history file.
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <iostream>
#include <sstream>

constexpr auto enough_rounds = std::chrono::milliseconds(500);

// One operation, as a line of the input file.
struct line_t {
  long long process, key, kind, a, b, known, call, end;
};

// Prints a JSON object with the verdict, the times of the first and of the fastest round, and the peak memory
// after the first round. Each round gets a copy of the history, so `check` is allowed to modify it.
template <typename history, typename add_t, typename check_t>
int measure(const char* path, add_t add, check_t check) {
  history lines;
  std::ifstream file(path);
  for (std::string text; std::getline(file, text);) {
    std::istringstream numbers(text);
    line_t line;
    numbers >> line.process >> line.key >> line.kind >> line.a >> line.b >> line.known >> line.call >> line.end;
    if (!numbers || line.known != 1) {
      std::cerr << "This checker supports only completed operations: " << text << "\n";
      return 64;
    }
    add(lines, line);
  }
  using clock_type = std::chrono::steady_clock;
  double cold = -1, best = 0, peak = 0;
  bool verdict = false;
  const auto begun = clock_type::now();
  do {
    auto copy = lines;
    const auto start = clock_type::now();
    verdict = check(copy);
    const double ms = std::chrono::duration<double, std::milli>(clock_type::now() - start).count();
    if (cold < 0) {
      rusage usage;
      getrusage(RUSAGE_SELF, &usage);
      peak = usage.ru_maxrss / 1024.0;
      cold = best = ms;
    }
    best = std::min(best, ms);
  } while (clock_type::now() - begun < enough_rounds);
  std::cout << "{\"verdict\":\"" << (verdict ? "linearizable" : "illegal") << "\",\"msCold\":" << cold << ",\"ms\":" << best
            << ",\"rssMb\":" << peak << "}\n";
  return 0;
}
