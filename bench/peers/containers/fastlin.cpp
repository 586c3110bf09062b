// Runs fastlin, using its faster algorithms for histories without peeks if the object has one.
// Usage: fastlin OBJECT SECONDS MEGABYTES FILE
// measure.h comes first, because fastlin's headers rely on the standard headers that it includes.
#include "measure.h"

#include <limits>
#include <map>

#include "algo/priorityqueue_lin.h"
#include "algo/queue_lin.h"
#include "algo/set_lin.h"
#include "algo/stack_lin.h"

using namespace fastlin;
using value = long long;

constexpr value nothing = -1;
// fastlin's priority queues return the largest element first, so values are subtracted from this constant.
constexpr value above = 1LL << 40;

struct object {
  bool (*check)(history_t<value>&, const value&);
  // fastlin's method for each `kind` in the history file. Sets have an extra entry for a `contains` that returned true.
  std::vector<Method> methods;
};

const std::map<std::string, object> objects{
    {"queue", {queue::is_linearizable_x<value>, {ENQ, DEQ}}},
    {"stack", {stack::is_linearizable_x<value>, {PUSH, POP}}},
    {"priorityQueue", {priorityqueue::is_linearizable_x<value>, {INSERT, POLL}}},
    {"set", {set::is_linearizable<value>, {INSERT, REMOVE, CONTAINS_FALSE, CONTAINS_TRUE}}},
};

int main(int, char* argv[]) {
  const std::string name = argv[1];
  const object& selected = objects.at(name);
  return measure<history_t<value>>(
      argv[4],
      [&](auto& history, const line_t& line) {
        const value element = name == "priorityQueue" && line.a != nothing ? above - line.a : line.a;
        history.emplace_back(history.size() + 1, selected.methods.at(line.kind + line.b), element, line.call, line.end);
      },
      [&](auto& history) { return selected.check(history, nothing); });
}
