// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser

/// The options of a command that asks a node and prints a result.
package struct CommonOptions: ParsableArguments {
    @OptionGroup package var connection: ConnectionOptions
    @OptionGroup private var outputOptions: OutputOptions

    package var output: OutputFormat { outputOptions.output }

    package init() {}
}

/// Selects the node to connect to. Accepted before or after the command name.
package struct ConnectionOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Bootstrap addresses, host:port,host:port. The first that answers is used. Default: MYELIN_CLUSTER, the current profile, 127.0.0.1:9190.",
            valueName: "addresses"))
    package var cluster: String?

    @Option(
        help: ArgumentHelp("Profile to take the address from (see: myelin config profile).", valueName: "name"),
        completion: .profiles)
    package var profile: String?

    @OptionGroup package var loginOptions: LoginOptions

    package func validate() throws {
        if cluster != nil, profile != nil {
            throw ValidationError("--cluster and --profile both name a node: give one of them")
        }
    }

    package init() {}
}

/// The user to log in as, and the authorities to trust. Accepted before or after the command name.
package struct LoginOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "User to log in as. Default: MYELIN_USER, the profile. The password comes from there too, or is asked for.",
            valueName: "user"))
    package var login: String?

    @Option(
        help: ArgumentHelp(
            "PEM file of the CAs to trust; turns TLS on. Default: MYELIN_CA, the profile, ca.pem beside --certificate.",
            valueName: "file"),
        completion: .file())
    package var ca: String?

    @Option(
        help: ArgumentHelp(
            "PEM file of a client certificate and its key, for mTLS; turns TLS on. Default: MYELIN_CERTIFICATE, the profile.",
            valueName: "file"),
        completion: .file())
    package var certificate: String?

    /// What was given on the command line.
    var given: Login { Login(user: login, ca: ca, certificate: certificate) }

    package init() {}
}

/// The output format. Accepted before or after the command name.
package struct OutputOptions: ParsableArguments {
    @Option(name: [.customShort("o"), .long], help: "Output format.")
    package var output: OutputFormat = .table

    package init() {}
}

/// For commands that destroy something.
package struct ConfirmationOptions: ParsableArguments {
    @Flag(name: [.customShort("y"), .long], help: "Do not ask for confirmation.")
    package var yes = false

    @Flag(name: .customLong("dry-run"), help: "Say what would happen, change nothing.")
    package var validateOnly = false

    package init() {}
}
