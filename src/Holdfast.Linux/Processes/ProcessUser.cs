using Holdfast.Linux.Accounts;

namespace Holdfast.Linux.Processes;

/// <summary>The identity of a child process.</summary>
/// <remarks>
/// Applied by setpriv(1). CliWrap's credentials take only a user name: no numeric owner, group list or capabilities.
/// </remarks>
/// <param name="Groups">The supplementary groups.</param>
public sealed record ProcessUser(uint UserId, uint GroupId, IReadOnlyList<uint> Groups)
{
    /// <summary>Gets whether set-user-ID programs and file capabilities lose their effect.</summary>
    public bool NoNewPrivileges { get; init; }

    /// <summary>Gets whether the inheritable and bounding capability sets are emptied.</summary>
    public bool DropCapabilities { get; init; }

    internal static string Setpriv => File.Exists("/usr/bin/setpriv") ? "/usr/bin/setpriv" : "setpriv";

    /// <summary>An account with all its groups, which cannot gain privileges.</summary>
    public static ProcessUser Of(Account account) =>
        new(account.UserId, account.Groups[0], account.Groups) { NoNewPrivileges = true };

    public string[] SetprivOptions() =>
        [
            $"--reuid={UserId}",
            $"--regid={GroupId}",
            Groups.Count == 0 ? "--clear-groups" : $"--groups={string.Join(',', Groups)}",
            .. NoNewPrivileges ? (string[])["--no-new-privs"] : [],
            .. DropCapabilities ? (string[])["--inh-caps=-all", "--bounding-set=-all"] : [],
        ];
}
