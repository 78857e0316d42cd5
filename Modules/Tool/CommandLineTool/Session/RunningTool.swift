// SPDX-License-Identifier: Apache-2.0

/// What commands need to know of the whole tool. The module `ToolRoot` lists the commands, so only it can supply this.
package struct RunningTool: Sendable {
    package typealias Run = @Sendable (_ arguments: [String], CommandEnvironment) async -> ExitStatus

    /// Set while a command line is run.
    @TaskLocal package static var current: RunningTool?

    /// The names of the top-level commands. Few runs need them, and they take a twentieth of a short one.
    let commandNames: @Sendable () -> [String]
    private let declaredFeatures: [any DeclaredFeature.Type]
    /// Runs another command line.
    let run: Run

    package init(
        commandNames: @autoclosure @escaping @Sendable () -> [String], declaredFeatures: [any DeclaredFeature.Type],
        run: @escaping Run
    ) {
        self.commandNames = commandNames
        self.declaredFeatures = declaredFeatures
        self.run = run
    }

    static var declaredFeatures: [any DeclaredFeature.Type] {
        guard let current else { preconditionFailure("declarative files are handled outside the tool") }
        return current.declaredFeatures
    }
}
