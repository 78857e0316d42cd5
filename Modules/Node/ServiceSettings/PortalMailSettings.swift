// SPDX-License-Identifier: Apache-2.0

public import Settings

let portalMailSettings: [BrokerSetting] = [
    .portalMailServer, .portalMailSecurity, .portalMailClientName, .portalMailSender, .portalMailUser,
    .portalMailPassword, .portalMailTrust,
]

extension BrokerSetting {
    public static let portalMailServer = BrokerKey<String?>(
        "myelin.portal.mail.server", .string, default: nil, .nonEmpty,
        meaning: "SMTP server that delivers the portal's mail, as host or host:port. The port defaults to 587 with "
            + "starttls, 465 with tls and 25 with plaintext. Not set: the portal sends no mail.")
    public static let portalMailSecurity = BrokerKey<String>(
        "myelin.portal.mail.security", .string, default: "starttls", .oneOf(["starttls", "tls", "plaintext"]),
        meaning: "How the connection to the mail server is encrypted. With starttls, a server that does not offer it "
            + "gets no mail.")
    public static let portalMailClientName = BrokerKey<String?>(
        "myelin.portal.mail.ehlo.name", .string, default: nil, .nonEmpty,
        meaning: "Name with which the portal greets the mail server. Not set: the host's fully qualified name.")
    public static let portalMailSender = BrokerKey<String?>(
        "myelin.portal.mail.from", .string, default: nil, .nonEmpty,
        meaning: "Sender of the portal's mail: portal@example.com, or Myelin <portal@example.com>.")
    public static let portalMailUser = BrokerKey<String?>(
        "myelin.portal.mail.username", .string, default: nil, .nonEmpty,
        meaning: "User as which the portal logs in to the mail server. Not set: it does not log in.")
    public static let portalMailPassword = BrokerKey<String?>(
        "myelin.portal.mail.password", .password, default: nil,
        meaning: "Password of myelin.portal.mail.username.")
    public static let portalMailTrust = BrokerKey<String?>(
        "myelin.portal.mail.truststore.location", .string, default: nil, .nonEmpty,
        meaning: "PEM file with the authority that issued the mail server's certificate. Not set: the system's "
            + "authorities.")
}
