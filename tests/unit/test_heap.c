/* Tests that a branch of a heap continues from its image, and leaves the original as it was. */
#include "raft/heap.h"
#include "tests/unit/unit.h"

enum { COUNT = 9 }; /* so that a block does not end with a whole word */

struct state {
    int *numbers, *other;
};

static struct state *state_in(struct heap *heap)
{
    struct heap *previous = heap_use(heap);
    struct state *state = allocate(1, sizeof *state);
    *state = (struct state){allocate(COUNT, sizeof(int)), allocate(1, sizeof(int))};
    state->numbers[COUNT - 1] = *state->other = 1;
    heap_use(previous);
    return state;
}

static void free_state(struct state *state)
{
    deallocate(state->numbers);
    deallocate(state->other);
    deallocate(state);
}

/* Grows one block, replaces the other, and adds `amount` to both. */
static void change(struct state *state, int amount)
{
    int other = *state->other;
    state->numbers = reallocate(state->numbers, 1000 * (size_t)amount, sizeof(int));
    state->numbers[COUNT - 1] += amount;
    deallocate(state->other);
    state->other = allocate(1, sizeof(int));
    *state->other = other + amount;
}

static void assert_numbers(const struct state *state, int expected)
{
    ck_assert_int_eq(state->numbers[COUNT - 1], expected);
    ck_assert_int_eq(*state->other, expected);
}

TEST_EACH(a_branch_and_its_original_change_independently, 0, 2)
{
    struct heap *heap = heap_new();
    struct state *state = state_in(heap);
    struct heap_image *image = heap_save(heap);
    if (_i)
        IN_HEAP(heap, change(state, 10));
    struct heap *branch = heap_branch(image);
    size_t size = heap_size(heap);
    for (int turn = 1; turn <= 2; turn++) {
        heap_swap(branch);
        IN_HEAP(branch, change(state, 100));
        assert_numbers(state, 1 + 100 * turn);
        heap_swap(branch);
        assert_numbers(state, _i ? 11 : 1);
    }
    ck_assert_uint_eq(heap_size(heap), size);
    heap_free(branch);
    heap_image_free(image);
    heap_forget_images(heap);
    assert_numbers(state, _i ? 11 : 1);
    free_state(state);
    ck_assert_uint_eq(heap_size(heap), 0);
    heap_free(heap);
}
END_TEST

TEST(an_image_of_a_branch_outlives_the_branch)
{
    struct heap *heap = heap_new();
    struct state *state = state_in(heap);
    struct heap_image *first = heap_save(heap), *second;
    struct heap *branch = heap_branch(first);
    heap_swap(branch);
    IN_HEAP(branch, change(state, 10), second = heap_save(branch), change(state, 100));
    heap_swap(branch);
    heap_free(branch);
    branch = heap_branch(second);
    heap_swap(branch);
    assert_numbers(state, 11);
    heap_swap(branch);
    assert_numbers(state, 1);
    heap_free(branch);
    heap_image_free(first);
    heap_image_free(second);
    heap_free(heap);
    free_state(state);
}
END_TEST

TEST(a_block_stays_in_its_heap_when_it_grows_outside_and_outlives_the_heap)
{
    struct heap *heap = heap_new();
    struct state *state = state_in(heap);
    size_t size = heap_size(heap);
    state->numbers = reallocate(state->numbers, COUNT + 1, sizeof(int));
    ck_assert_uint_eq(heap_size(heap), size + sizeof(int));
    heap_free(heap);
    assert_numbers(state, 1);
    free_state(state);
}
END_TEST
