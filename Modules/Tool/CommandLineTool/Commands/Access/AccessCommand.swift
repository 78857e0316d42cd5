// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct AccessCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "acl", abstract: "Manages ACLs for topics, groups, transactional ids and the cluster.",
        discussion: """
            An operation is denied unless an ACL allows it, and a deny overrides every allow. Read, write, alter and \
            delete imply describe. A name that ends with * is a prefix.

            EXAMPLES:
              myelin acl allow --user orders --produce --topic 'orders.*'
              myelin acl allow --user billing --consume --topic 'orders.*' --group billing
              myelin acl check --user billing --operation write --topic orders.eu
              myelin acl list --topic orders.eu
              myelin acl remove --user billing
            """,
        subcommands: [AccessList.self, AccessAllow.self, AccessDeny.self, AccessRemove.self, AccessCheck.self])
}
