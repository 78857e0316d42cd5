// SPDX-License-Identifier: Apache-2.0

/// Settings of logins with Kerberos. A broker checks their values only if it serves GSSAPI, because files that were
/// written for Kafka may have them without using them.
let kerberosSettings: [BrokerSetting] = [.kerberosKeytab, .kerberosPrincipal, .kerberosServiceName, .kerberosNameRules]

extension BrokerSetting {
    public static let kerberosKeytab = BrokerKey<String?>(
        "myelin.sasl.kerberos.keytab", .string, default: nil, .nonEmpty,
        meaning: "Keytab with this broker's keys, for GSSAPI. It is read at each login. Not set: the option keyTab of "
            + "Krb5LoginModule in the JAAS settings.")
    public static let kerberosPrincipal = BrokerKey<String?>(
        "myelin.sasl.kerberos.principal", .string, default: nil, .nonEmpty,
        meaning: "This broker's Kerberos principal, such as kafka/b1.example.com@EXAMPLE.COM. Not set: the option "
            + "principal beside keyTab in the JAAS settings, or else every principal of sasl.kerberos.service.name "
            + "in the keytab.")
    public static let kerberosServiceName = BrokerKey<String>(
        "sasl.kerberos.service.name", .string, default: "kafka",
        meaning: "First part of the brokers' Kerberos principals.")
    public static let kerberosNameRules = BrokerKey<[String]>(
        "sasl.kerberos.principal.to.local.rules", .list, default: "DEFAULT",
        meaning: "Rules that map a client's Kerberos principal to a user name: "
            + "RULE:[n:format](pattern)s/from/to/[g][/L|/U], separated by commas. The first matching rule applies; "
            + "DEFAULT keeps the first part of a principal of the default realm.")
}
