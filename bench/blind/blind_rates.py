"""The CPU time per find, and its uncertainty. Finds are counted as a Poisson process."""

import math
from collections.abc import Sequence
from typing import NamedTuple

Z_90 = 1.645  # of a two-sided 90% interval


class Count(NamedTuple):
    finds: int
    cpu_seconds: float


class Estimate(NamedTuple):
    value: float
    low: float
    high: float

    def __str__(self) -> str:
        return f"{rounded(self.value)} ({rounded(self.low)} to {rounded(self.high)})"


def rounded(number: float) -> str:
    return f"{number:.0f}" if number >= 10 else f"{number:.2g}" if number < 1 else f"{number:.1f}"


def poisson_limit(finds: int, z: float) -> float:
    """Byar's approximation of a confidence limit of the mean: the lower one for a negative `z`."""
    count = finds + 1 if z > 0 else finds
    return count * (1 - 1 / (9 * count) + z / (3 * math.sqrt(count))) ** 3


def time_per_find(count: Count) -> str:
    least = count.cpu_seconds / poisson_limit(count.finds, Z_90)
    if count.finds == 0:
        return f"over {rounded(least)}"
    return str(Estimate(count.cpu_seconds / count.finds, least, count.cpu_seconds / poisson_limit(count.finds, -Z_90)))


def gain(pairs: Sequence[tuple[Count, Count]]) -> Estimate:
    """The geometric mean of how many times more finds per CPU second the first of each pair has.

    Each count gets half a find, so that a miss has a rate. A case that both miss gains nothing, and adds no uncertainty.
    """
    logarithm = variance = 0.0
    for ours, theirs in pairs:
        if ours.finds + theirs.finds > 0:
            logarithm += math.log((ours.finds + 0.5) / ours.cpu_seconds * theirs.cpu_seconds / (theirs.finds + 0.5))
            variance += 1 / (ours.finds + 0.5) + 1 / (theirs.finds + 0.5)
    mean, margin = logarithm / len(pairs), Z_90 * math.sqrt(variance) / len(pairs)
    return Estimate(math.exp(mean), math.exp(mean - margin), math.exp(mean + margin))
