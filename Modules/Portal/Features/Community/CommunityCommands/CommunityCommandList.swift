// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser

/// The top-level commands of this feature. `MyelinCommand` lists them among those of the core.
package enum CommunityCommandList {
    package static let useCases: [any ParsableCommand.Type] = [UseCaseCommand.self]
    package static let posts: [any ParsableCommand.Type] = [PostCommand.self]
    package static let adoption: [any ParsableCommand.Type] = [AdoptionCommand.self]
}
