#include "sim/backends/numbers.h"

size_t node_number_allocate(struct node_numbers *numbers)
{
    size_t number = 0;
    while (number < numbers->count && numbers->taken[number])
        number++;
    if (number == numbers->count)
        numbers->taken =
            make_room(numbers->taken, &numbers->room, ++numbers->count, sizeof *numbers->taken);
    numbers->taken[number] = true;
    return number;
}
