using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies;

/// <summary>Checks the <c>server</c> of a policy item against its engine's capabilities. Pure.</summary>
internal static class DatabaseServerRules
{
    public static IEnumerable<(string Field, string Problem)> Validate(DatabaseServer server, Predicate<string> isPath)
    {
        if (!isPath(server.Data ?? ""))
            yield return ("data", "must be the absolute path of the data directory.");
        if (EngineCapabilities.Find(server.Engine) is not { } engine)
        {
            yield return ("engine", $"is '{server.Engine}'; it must be {EngineCapabilities.Choices}.");
            yield break;
        }

        (string Field, object? Value, bool Applies, bool IsPath)[] settings =
        [
            ("spool", server.Spool, engine.UsesSpool, true),
            ("socket", server.Socket, engine.UsesBinaryLog, false),
            ("binaryLog", server.BinaryLog, engine.UsesBinaryLog, false),
            ("acceptStatements", server.AcceptStatements, engine.UsesBinaryLog, false),
            ("optionFile", server.OptionFile, engine.UsesBinaryLog, true),
            ("passwordSecret", server.PasswordSecret, engine.UsesBinaryLog, false),
            ("cloneDirectory", server.CloneDirectory, engine.UsesClone, true),
            ("programs", server.Programs, true, true),
        ];
        foreach (var setting in settings)
        {
            if (setting is { Value: not null, Applies: false })
                yield return (setting.Field, $"does not apply to {engine.Title}.");
            else if (setting is { IsPath: true, Value: string path } && !isPath(path))
                yield return (setting.Field, "must be an absolute path.");
        }

        if (server.PasswordSecret is { } secret && !EntityName.IsValid(secret))
            yield return ("passwordSecret", "must be a name from 'holdfast secret list', not the password.");
    }

    public static string? FindNewEngine(string? name) =>
        EngineCapabilities.Find(name)?.SinceFormat > 1 ? $"engine: {name}" : null;

    /// <summary>The first key that needs <see cref="EngineCapabilities.BinaryLogFormat"/>.</summary>
    public static string? FindNewKey(DatabaseServer? server) =>
        server switch
        {
            { BinaryLog: true } => "binary-log",
            { OptionFile: not null } => DatabaseJob.OptionFileKey,
            { PasswordSecret: not null } => "password-secret",
            { Programs: not null } => "programs",
            _ => FindNewEngine(server?.Engine),
        };
}
