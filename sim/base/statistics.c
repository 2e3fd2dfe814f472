#include "sim/base/statistics.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#ifdef __clang__
#pragma STDC FP_CONTRACT OFF
#endif

enum { DIGIT_BITS = 11, DIGITS = 6, DIGIT_VALUES = 1 << DIGIT_BITS, FEW = 48 };

/* Where a double lies, its key does for a while: bits whose order as numbers is that of the
 * doubles.
 */
static uint64_t load(const double *place)
{
    uint64_t bits;
    memcpy(&bits, place, sizeof bits);
    return bits;
}

static void store(double *place, uint64_t bits)
{
    memcpy(place, &bits, sizeof bits);
}

static uint64_t key_of(uint64_t bits)
{
    return bits >> 63 ? ~bits : bits | UINT64_C(1) << 63;
}

static uint64_t bits_of(uint64_t key)
{
    return key >> 63 ? key & ~(UINT64_C(1) << 63) : ~key;
}

static void sort_few(double *items, size_t count)
{
    for (size_t i = 1; i < count; i++) {
        double item = items[i];
        size_t at = i;
        for (; at > 0 && items[at - 1] > item; at--)
            items[at] = items[at - 1];
        items[at] = item;
    }
}

static int digit_of(uint64_t key, int digit)
{
    return (int)(key >> digit * DIGIT_BITS & (DIGIT_VALUES - 1));
}

/* Makes keys of the items, and counts how many have each value of each digit. */
static void count_digits(double *items, size_t count, size_t (*digits)[DIGIT_VALUES])
{
    for (size_t i = 0; i < count; i++) {
        uint64_t key = key_of(load(&items[i]));
        store(&items[i], key);
        for (int digit = 0; digit < DIGITS; digit++)
            digits[digit][digit_of(key, digit)]++;
    }
}

/* Counts become the places at which each value of the digit begins. */
static void scatter(const double *from, double *to, size_t count, size_t *places, int digit)
{
    size_t at = 0;
    for (int value = 0; value < DIGIT_VALUES; value++) {
        size_t here = places[value];
        places[value] = at;
        at += here;
    }
    for (size_t i = 0; i < count; i++) {
        uint64_t key = load(&from[i]);
        store(&to[places[digit_of(key, digit)]++], key);
    }
}

/* Many metrics count terms or votes, and such small whole numbers need only one pass. False: there
 * is another number; the items are as they were, and `counts` is all 0 again. */
static bool sort_counts(double *items, size_t count, size_t *counts)
{
    for (size_t i = 0; i < count; i++) {
        /* A negative number, also -0, has greater bits than the limit. */
        if (load(&items[i]) >= load(&(double){DIGIT_VALUES}) || items[i] > (int)items[i]) {
            memset(counts, 0, DIGIT_VALUES * sizeof *counts);
            return false;
        }
        counts[(int)items[i]]++;
    }
    for (size_t value = 0, at = 0; at < count; value++)
        for (size_t end = at + counts[value]; at < end; at++)
            items[at] = (int)value;
    return true;
}

void statistics_sort(double *items, size_t count)
{
    if (count <= FEW) {
        sort_few(items, count);
        return;
    }
    size_t(*digits)[DIGIT_VALUES] = allocate(DIGITS, sizeof *digits);
    if (sort_counts(items, count, digits[0])) {
        deallocate(digits);
        return;
    }
    double *room = allocate(count, sizeof *room);
    double *from = items, *to = room;
    count_digits(items, count, digits);
    for (int digit = 0; digit < DIGITS; digit++) {
        if (digits[digit][digit_of(load(from), digit)] == count)
            continue; /* all have the same one */
        scatter(from, to, count, digits[digit], digit);
        double *other = from;
        from = to;
        to = other;
    }
    for (size_t i = 0; i < count; i++)
        store(&items[i], bits_of(load(&from[i])));
    deallocate(room);
    deallocate(digits);
}

/* Hoare's FIND. After too many bad pivots it sorts the rest, so no order takes quadratic time. */
double statistics_select(double *items, size_t count, size_t rank)
{
    enum { ROUNDS_MAX = 64 };
    must(rank >= 1 && rank <= count);
    ptrdiff_t low = 0, high = (ptrdiff_t)count - 1, wanted = (ptrdiff_t)rank - 1;
    for (int round = 0; low < high && round < ROUNDS_MAX; round++) {
        double pivot = items[wanted];
        ptrdiff_t left = low, right = high;
        while (left <= right) {
            while (items[left] < pivot)
                left++;
            while (pivot < items[right])
                right--;
            if (left > right)
                break;
            double moved = items[left];
            items[left++] = items[right];
            items[right--] = moved;
        }
        low = right < wanted ? left : low;
        high = wanted < left ? right : high;
    }
    if (low < high)
        statistics_sort(items + low, (size_t)(high - low + 1));
    return items[wanted];
}

bool percentile_parse(const char *name, uint64_t *share, uint64_t *of)
{
    enum { DIGITS_MAX = 6 };
    size_t digits = name[0] == 'p' ? strspn(name + 1, "0123456789") : 0;
    if (digits == 0 || digits > DIGITS_MAX || name[1 + digits] != '\0' || name[1] == '0' ||
        (digits > 2 && name[digits] == '0'))
        return false;
    *share = strtoull(name + 1, NULL, 10);
    for (*of = 100; digits > 2; digits--)
        *of *= 10;
    return true;
}

uint64_t quantile_rank(uint64_t count, uint64_t share, uint64_t of)
{
    return (count * share + of - 1) / of;
}

/* A law over 0, 1, 2 ..: binomial with `count` draws of probability share / (share + rest), or that
 * of Poisson with mean `share`, when `count` is 0. Weights are relative to that of the mode, so no
 * power and no factorial is needed; below NEGLIGIBLE of it they are left out. */
struct law {
    double count, share, rest;
};
#define NEGLIGIBLE 1e-25

/* The weight of k + 1, when that of k is 1. */
static double step_up(const struct law *law, double k)
{
    if (law->count > 0)
        return (law->count - k) * law->share / ((k + 1) * law->rest);
    return law->share / (k + 1);
}

static double mode_of(const struct law *law)
{
    if (law->count > 0)
        return floor((law->count + 1) * law->share / (law->share + law->rest));
    return floor(law->share);
}

/* The weights from the mode up: all of them, and those that are at most `to`. */
static double sum_up(const struct law *law, double mode, double to, double *upto)
{
    double all = 0, weight = 1;
    *upto = 0;
    for (double k = mode; weight > NEGLIGIBLE; k++) {
        all += weight;
        *upto += k <= to ? weight : 0;
        weight *= step_up(law, k);
    }
    return all;
}

/* The least value that counts; *weight: its weight, *sum: of all below the mode. */
static double lowest(const struct law *law, double mode, double *weight, double *sum)
{
    double k = mode, here = 1;
    *sum = 0;
    for (; k > 0; k--) {
        double next = here / step_up(law, k - 1);
        if (next <= NEGLIGIBLE)
            break;
        *sum += next;
        here = next;
    }
    *weight = here;
    return k;
}

/* P(X <= k). */
static double share_upto(const struct law *law, double k)
{
    double mode = mode_of(law), weight, below, upto;
    double all = sum_up(law, mode, k, &upto);
    double at = lowest(law, mode, &weight, &below);
    for (; at < mode && at <= k; at++) {
        upto += weight;
        weight *= step_up(law, at);
    }
    return upto / (all + below);
}

/* How many values, from 0 on, are at most `tail` likely together. */
static uint64_t values_below(const struct law *law, double tail)
{
    double mode = mode_of(law), weight, below, none, sum = 0;
    double all = sum_up(law, mode, -1, &none);
    double at = lowest(law, mode, &weight, &below);
    double most = tail * (all + below);
    while (sum + weight <= most) {
        sum += weight;
        weight *= step_up(law, at);
        at++;
    }
    return (uint64_t)at;
}

bool quantile_ranks(uint64_t count, uint64_t share, uint64_t of, double tail, struct ranks *ranks)
{
    must(share > 0);
    must(share < of);
    if (count == 0)
        return false;
    double n = (double)count, left = (double)share, right = (double)(of - share);
    /* How many samples are at or below the quantile is binomial: fewer than `low` of them, or more
     * than high - 1, are unlikely. The second is the first as seen from above. */
    uint64_t below = values_below(&(struct law){n, left, right}, tail);
    uint64_t above = values_below(&(struct law){n, right, left}, tail);
    if (below == 0 || above == 0)
        return false;
    *ranks = (struct ranks){below, count + 1 - above};
    return true;
}

bool quantile_interval(uint64_t count, uint64_t share, uint64_t of, uint64_t *low, uint64_t *high)
{
    struct ranks ranks;
    if (!quantile_ranks(count, share, of, TAIL_95, &ranks))
        return false;
    *low = ranks.low;
    *high = ranks.high;
    return true;
}

/* An interval exists once it is unlikely that all samples lie on one side of the quantile. */
uint64_t quantile_samples_needed(uint64_t share, uint64_t of)
{
    double larger_side = (double)max_u64(share, of - share) / (double)of;
    double all_there = 1;
    uint64_t count = 0;
    for (; all_there > TAIL_95; count++)
        all_there *= larger_side;
    return count;
}

bool sign_test_rejects(uint64_t heads, uint64_t tails, double tail)
{
    struct ranks ranks;
    return heads < tails && quantile_ranks(heads + tails, 1, 2, tail, &ranks) && heads < ranks.low;
}

struct confidence rate_interval(double hits, double count)
{
    must(hits <= count);
    if (count == 0)
        return (struct confidence){0, 1};
    double n = count, k = hits, square = Z_95 * Z_95;
    double middle = (k + square / 2) / (n + square);
    double half = Z_95 * sqrt(k * (n - k) / n + square / 4) / (n + square);
    return (struct confidence){hits == 0 ? 0 : middle - half, hits == count ? 1 : middle + half};
}

/* The mean at which a Poisson law has P(X <= k) = share: it falls as the mean grows. */
static double mean_with(double k, double share)
{
    double spread = 6 * sqrt(k + 1) + 12;
    double low = k > spread ? k - spread : 0, high = k + spread;
    for (int i = 0; i < 60; i++) {
        double middle = (low + high) / 2;
        if (share_upto(&(struct law){.share = middle}, k) > share)
            low = middle;
        else
            high = middle;
    }
    return high;
}

struct confidence count_interval(uint64_t count)
{
    double k = (double)count;
    return (struct confidence){count == 0 ? 0 : mean_with(k - 1, 1 - TAIL_95),
                               mean_with(k, TAIL_95)};
}

double count_below(uint64_t count)
{
    return mean_with((double)count, 2 * TAIL_95);
}

/* Exact for few degrees; then Cornish and Fisher's series, right to 1e-6. */
double student_t(uint64_t freedom)
{
    static const double few[] = {
        12.7062047362, 4.30265272975, 3.18244630528, 2.7764451052,  2.57058183563, 2.44691185114,
        2.36462425159, 2.3060041352,  2.26215716280, 2.22813885199, 2.20098516009, 2.17881282967,
        2.16036865646, 2.14478668792, 2.13144954556, 2.11990529922, 2.10981557783, 2.10092204024,
        2.09302405441, 2.08596344727, 2.07961384473, 2.07387306790, 2.06865761042, 2.06389856163,
        2.05953855275, 2.05552943864, 2.05183051648, 2.04840714180, 2.04522964213, 2.04227245630};
    must(freedom > 0);
    if (freedom <= countof(few))
        return few[freedom - 1];
    double v = (double)freedom, z = Z_95, z2 = z * z;
    double first = z * (z2 + 1) / 4;
    double second = z * ((5 * z2 + 16) * z2 + 3) / 96;
    double third = z * (((3 * z2 + 19) * z2 + 17) * z2 - 15) / 384;
    return z + first / v + second / (v * v) + third / (v * v * v);
}

double normal_deviations(double tail)
{
    /* For tails of 2^-5, 2^-6 and so on. A table gives the same result on every machine. */
    static const double table[] = {1.863, 2.154, 2.418, 2.660, 2.886, 3.097, 3.297, 3.487,
                                   3.668, 3.842, 4.009, 4.170, 4.325, 4.475, 4.621, 4.763,
                                   4.901, 5.035, 5.167, 5.295, 5.420, 5.543};
    int exponent;
    double fraction = frexp(tail, &exponent);
    must(tail > 0 && exponent <= -5);
    size_t at = (size_t)min_u64((uint64_t)(-5 - exponent), countof(table) - 2);
    return table[at] + (table[at + 1] - table[at]) * 2 * (1 - fraction);
}
