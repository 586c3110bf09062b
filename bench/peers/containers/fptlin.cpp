// Runs fptlin on the history of a queue whose elements repeat. Usage: fptlin queue SECONDS MEGABYTES FILE
#include "measure.h"

#include "algo/algos.h"

using namespace fptlin;

int main(int, char* argv[]) {
  return measure<history_t<int>>(
      argv[4],
      [](auto& history, const line_t& line) {
        const Method method = line.kind == 0 ? ENQ : DEQ;
        history.emplace_back(history.size() + 1, line.process, method, line.a, line.call, line.end);
      },
      [](auto& history) { return queue::is_linearizable(history); });
}
