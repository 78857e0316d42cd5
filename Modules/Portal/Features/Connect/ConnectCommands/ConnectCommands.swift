// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser

/// The top-level commands of this feature.
package let connectCommands: [any ParsableCommand.Type] = [ConnectorCommand.self, WorkerCommand.self]
