// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct PolicyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "policy", abstract: "Manages topic policies, which every create and alter has to meet.",
        discussion: """
            A rule constrains one property. The properties are name, partitions, replication.factor and every setting \
            of topics.

              partitions=1..12            from 1 to 12; also 2.. and ..12
              retention.ms=..7d           at most seven days
              compression.type=zstd|lz4   one of these
              myelin.owner=required       set on the topic itself
              myelin.residency=eu-*       only regions with this prefix
              name={tenant}.{word}        the owner, a dot, and a word of lower case letters, digits and hyphens
              name=[a-z0-9.-]+            any of these characters; * is anything, {dev|prod} one of the words

            EXAMPLES:
              myelin policy set names 'name={word}.{word}'
              myelin policy set sizes partitions=1..12 --topics 'payments.*'
              myelin policy test
              myelin policy list
            """,
        subcommands: [PolicyList.self, PolicySet.self, PolicyTest.self, PolicyRemove.self, PolicyPersonalData.self])
}
