namespace Holdfast.Management.Tests.Declarations;

internal static class ConfigurationSamples
{
    public const string Password = "the planted password";

    /// <summary>Gives every key of every kind of object another value than its default.</summary>
    /// <param name="folder">Has the files <c>password</c> and <c>url</c>.</param>
    /// <param name="port">A local port on which nothing listens.</param>
    public static string ObjectsYaml(string folder, string node, int port, string issuer) =>
        $$"""
            kind: Vault
            name: office
            location: {{folder}}/office
            node: "{{node}}"
            password: { file: {{folder}}/password }
            ---
            kind: Vault
            name: remote
            location: s3:http://127.0.0.1:{{port}}/remote
            password-file: {{folder}}/password
            login: { user: backup, password: { file: {{folder}}/password }, region: eu-west-1 }
            ---
            kind: Channel
            name: mail
            min-severity: critical
            mail:
              host: 127.0.0.1
              port: {{port}}
              security: tls
              ca-file: {{folder}}/ca.pem
              user: holdfast@example.org
              password: { file: {{folder}}/password }
              oauth: { token-url: "http://127.0.0.1:{{port}}/token", client-id: client, scope: smtp }
              from: holdfast@example.org
              to: [a@example.org, b@example.org]
            ---
            kind: Channel
            name: archive
            mail:
              host: 127.0.0.1
              port: {{port}}
              user: holdfast
              password-file: {{folder}}/password
              from: holdfast@example.org
              to: a@example.org
            ---
            kind: Channel
            name: pager
            webhook:
              url: { file: {{folder}}/url }
              format: pagerduty
              secret: { file: {{folder}}/password }
              timeout-seconds: 5
            ---
            kind: Channel
            name: hook
            webhook: { url: "http://127.0.0.1:{{port}}", secret-file: {{folder}}/password }
            ---
            kind: Channel
            name: script
            command: { command: [/bin/true, "a, b", "no"], user: {{Environment.UserName}}, timeout-seconds: 5 }
            ---
            kind: AlertRule
            name: archive-low
            trigger: disk-low
            severity: info
            disabled: true
            subjects: ["node:*"]
            threshold: 12.5
            for: 90s
            count: 2
            within: 2h
            escalation: [{ channels: [hook] }, { after: 15m, channels: [pager, mail] }]
            ---
            kind: AlertRule
            name: disk-nearly-full
            trigger: disk-low
            threshold: null
            escalation: []
            ---
            kind: Report
            name: weekly
            channel: archive
            period: weekly
            at: "08:30"
            zone: Europe/Berlin
            day: friday
            ---
            kind: User
            name: maria
            level: admin
            initial-password: { file: {{folder}}/password }
            ---
            kind: User
            name: former
            level: viewer
            disabled: true
            ---
            kind: SignIn
            require-second-factor: true
            sso:
              issuer: {{issuer}}
              client-id: holdfast
              console-url: https://holdfast.example.org:7400
              groups: [{ name: Backup Operators, level: operator }]
              groups-claim: roles
              scopes: [profile]
            sso-client-secret: { file: {{folder}}/password }
            sso-links: [{ user: maria, subject: "0017" }]
            ---
            kind: Settings
            history:
              { operations-days: 401, events-days: 91, audit-days: 402, owners-days: 403, alerts-days: 404,
                charts-days: 405 }
            sessions: { hours: 8, longest-token-days: 90 }
            second-person: { all: true, acts: [role.delete], expires-hours: 12 }
            console-address: https://holdfast.example.org:7400
            requests-per-second: 200
            heartbeat-url: { file: {{folder}}/url }
            heartbeat-seconds: 120
            trusted-proxies: [192.0.2.0/24]

            """;

    /// <summary>A role, a calendar, a job and a sync, none of which runs.</summary>
    public static string ClusterYaml(string folder, string node) =>
        $$"""
            roles:
              web:
                desired: offline
                priority: 5
                resources:
                  server:
                    type: process
                    user: {{Environment.UserName}}
                    command: [sleep, "1000", --password-file, /etc/web]
                    environment: { DB_PASSWORD: { secret: shop-db }, MODE: "on" }
                    probes: [{ command: ["true"], interval: 5s }]
            ---
            kind: Calendar
            name: holidays
            days: [2040-12-25]
            ---
            kind: Job
            name: tidy
            run: command
            command: ["true"]
            user: {{Environment.UserName}}
            schedule: 0 2 29 2 *
            exclude-days: [calendar holidays]
            ---
            kind: Sync
            name: mirror
            rule: copy
            source: a
            desired: offline
            user: {{Environment.UserName}}
            endpoints:
              a: { node: "{{node}}", path: {{folder}}/data }
              b: { node: "{{node}}", path: {{folder}}/mirror }

            """;

    public static string PolicyYaml(string name, string folder, string vault = "office") =>
        $$"""
            kind: Policy
            name: {{name}}
            user: {{Environment.UserName}}
            items: [{ directory: {{folder}}/data }]
            vaults: [{{vault}}]
            schedule: 0 2 29 2 *
            retention: { keep: { last: 9 } }

            """;

    public static string VaultYaml(string name, string folder) =>
        $"{{ kind: Vault, name: {name}, location: {folder}/{name}, password: {{ file: {folder}/password }} }}\n";

    public static string ChannelYaml(string name, string program = "/bin/true") =>
        $"{{ kind: Channel, name: {name}, command: {{ command: [{program}], user: {Environment.UserName} }} }}\n";

    public static string Join(params string[] documents) => string.Join("---\n", documents);
}
