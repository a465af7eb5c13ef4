using Holdfast.Contracts.Helpers.Postgres;

namespace Holdfast.Workers.Postgres;

/// <summary>The steps before and after a backup is restored beside a member's running database (ADR 146).</summary>
internal sealed class SideRestore(MemberRequest request, MemberStorage directory)
{
    private string Staging => Path.Combine(directory.Side, MemberRequest.RestorePrefix + request.RestoreId);

    public void Stage()
    {
        if (directory.State is not DataDirectoryState.Ready)
            throw directory.Refusal();
        Discard();
        if (KeptCopies.WhyNoSecondCopy(directory) is { } cause)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.rewind-failed",
                $"The data directory '{directory.Data}' cannot be rewound, because {cause}."
            );
        }

        Directory.CreateDirectory(Staging, MemberStorage.PrivateDirectory);
    }

    /// <summary>
    /// Gives the restored database the present configuration and passwords, and makes it a kept copy.
    /// </summary>
    public async Task<UpgradedCopy> KeepAsync(CancellationToken cancellationToken)
    {
        var programs = MemberPrograms.Of(Staging, request.Bin);
        var present = await programs.ReadControlAsync(directory.Data, cancellationToken);
        KeptCopies.CopyConfiguration(directory, Staging);
        await Initialization.CreateAccountsAsync(programs, Staging, request.Credentials, cancellationToken);

        // A member takes the limits that the role omits from the control file.
        await programs.RunSqlAsync(Staging, "template1", "", cancellationToken, like: present);
        await programs.RunAsync("initdb", ["--sync-only", "-D", Staging], cancellationToken);
        return KeptCopies.Add(directory, Staging, await programs.ReadControlAsync(Staging, cancellationToken));
    }

    /// <summary>Deletes every unfinished restore.</summary>
    public void Discard()
    {
        foreach (var path in Directory.GetDirectories(directory.Side, $"{MemberRequest.RestorePrefix}*"))
            MemberStorage.Delete(path);
    }
}
