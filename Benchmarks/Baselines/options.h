// SPDX-License-Identifier: Apache-2.0
#ifndef MYELIN_BENCHMARKS_OPTIONS_H
#define MYELIN_BENCHMARKS_OPTIONS_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/// An argument NAME=VALUE, and where its value goes. A table of them ends with one that has no name.
struct known_option {
    const char *name;
    long *number;
    const char **text;
};

/// Stores the value of each argument. Exits with 2 if one is unknown.
static inline void set_options(const struct known_option *options, int count, char **arguments) {
    for (int i = 0; i < count; i++) {
        size_t length = strcspn(arguments[i], "=");
        const struct known_option *option = options;
        while (option->name != NULL && (strlen(option->name) != length || memcmp(option->name, arguments[i], length)))
            option++;
        if (option->name == NULL || arguments[i][length] != '=') {
            fprintf(stderr, "no option %s\n", arguments[i]);
            exit(2);
        }
        if (option->text != NULL) *option->text = arguments[i] + length + 1;
        else *option->number = atol(arguments[i] + length + 1);
    }
}

#endif
