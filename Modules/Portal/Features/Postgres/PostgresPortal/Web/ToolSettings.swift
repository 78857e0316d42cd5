// SPDX-License-Identifier: Apache-2.0

internal import Text
internal import Transport

/// How SQL tools connect as one user, in each tool's own words. None of the texts has a token.
struct ToolSettings {
    static let authorityFile = "myelin-ca.pem"
    /// A server finds no file in a user's working folder.
    private static let authorityPathOnServer = "/etc/ssl/\(authorityFile)"

    let server: NetworkAddress
    let usesTLS: Bool
    let database: String
    var user: String

    var sslMode: String { usesTLS ? "verify-full" : "disable" }

    var psql: String { "psql '\(uri(scheme: "postgresql"))'" }

    var python: String {
        [
            "import pandas", "import sqlalchemy", "",
            "engine = sqlalchemy.create_engine(\"\(uri(scheme: "postgresql+psycopg"))\")",
            "print(pandas.read_sql(\"SHOW TABLES\", engine))",
        ].joined(separator: "\n")
    }

    var jdbc: String {
        "jdbc:postgresql://\(server)/\(database)?user=\(user.formEncoded)&\(tlsQuery(authority: Self.authorityFile))"
    }

    var grafana: String {
        """
        apiVersion: 1
        datasources:
          - name: \(JSONValue.string("Myelin \(database)").text)
            type: postgres
            url: \(JSONValue.string("\(server)").text)
            user: \(JSONValue.string(user).text)
            secureJsonData:
              password: $MYELIN_TOKEN
            jsonData:
              database: \(JSONValue.string(database).text)
              postgresVersion: 1500
              sslmode: \(sslMode)
        """ + (usesTLS ? "\n      sslRootCertFile: \(Self.authorityPathOnServer)" : "")
    }

    var superset: String { uri(scheme: "postgresql", password: ":TOKEN", authority: Self.authorityPathOnServer) }

    private func uri(scheme: String, password: String = "", authority: String = authorityFile) -> String {
        "\(scheme)://\(user.formEncoded)\(password)@\(server)/\(database)?\(tlsQuery(authority: authority))"
    }

    private func tlsQuery(authority: String) -> String {
        "sslmode=\(sslMode)" + (usesTLS ? "&sslrootcert=\(authority)" : "")
    }
}
