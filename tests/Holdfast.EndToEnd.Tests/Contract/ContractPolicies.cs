namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>
/// The policies of the contract test. They differ only where a form needs a key that applies to a whole policy.
/// </summary>
/// <remarks>
/// The shortest window of a database's log is an hour, so nothing expires in the first vault or in the off-site copy
/// during a test. The archive keeps one snapshot of each item.
/// </remarks>
internal static class ContractPolicies
{
    public const string Default = "gold",
        Dumps = "dumps",
        Fleet = "fleet";

    public const string Office = "office",
        Offsite = "offsite",
        Archive = "archive";

    private const string NoRetries = "retries: { transient: 0 }";
    private const string KeepLast = "retention: { keep: { last: 1 } }";

    /// <summary>Returns the script that prints a policy.</summary>
    public static string Print(string name, IEnumerable<string> items)
    {
        var list = string.Concat(items.Select(item => $"\n  - {{ {item} }}"));
        var rules = name switch
        {
            Fleet => "",
            Dumps => $"{NoRetries}, pre-command: cp /srv/wiki/value /srv/dump",
            _ => NoRetries,
        };
        var keys =
            name == Fleet
                ? $$"""
                    fleet: {{list}}
                    vaults: [{{Offsite}}]
                    copies: [{ vault: {{Archive}}, {{KeepLast}} }]
                    """
                : $$"""
                    items: {{list}}
                    user: root
                    vaults: [{{Office}}]
                    copies:
                      - { vault: {{Offsite}}, schedule: on-demand }
                      - { vault: {{Archive}}, schedule: on-demand, {{KeepLast}} }
                    verification: { verify: on-demand, scratch: /var/tmp }
                    """;
        return $$"""
            echo "kind: Policy
            name: {{name}}
            schedule: { when: on-demand, {{rules}} }
            retention: { keep: { within: 1d } }
            rpo: 3h
            {{keys}}"
            """;
    }
}
