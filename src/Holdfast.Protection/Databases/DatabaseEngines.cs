using Holdfast.Protection.Databases.Binlogs;
using Holdfast.Protection.Databases.MariaDb;
using Holdfast.Protection.Databases.MySql;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Protection.Databases;

/// <summary>The implementation of each engine. A test compares it with the table of capabilities.</summary>
public static class DatabaseEngines
{
    public const string DefaultScratch = "/var/tmp";

    private static readonly (string Name, Func<DatabaseOptions, IDatabaseEngine> Create, ILogRules Log)[] All =
    [
        (PostgresEngine.EngineName, options => new PostgresEngine(PostgresOptions.From(options)), new WalRules()),
        (MariaDbEngine.EngineName, options => new MariaDbEngine(options), new BinlogRules()),
        (MySqlEngine.EngineName, options => new MySqlEngine(options), new BinlogRules()),
    ];

    public static IReadOnlyList<string> Names { get; } = [.. All.Select(engine => engine.Name)];

    /// <exception cref="HoldfastException"><c>database.engine-unknown</c></exception>
    public static IDatabaseEngine Create(string engine, DatabaseOptions options) =>
        Array.Find(All, known => known.Name == engine).Create?.Invoke(options)
        ?? throw new HoldfastException(
            ErrorKind.Invalid,
            "database.engine-unknown",
            $"'{options.Name}' was backed up with an engine that this version does not support: {engine}.",
            "Use the version that made the backup."
        );

    /// <summary>The engine that made a chain, to work on restored files.</summary>
    /// <inheritdoc cref="Create"/>
    public static IDatabaseEngine Of(DatabaseFacts facts, string? programs, TimeProvider time) =>
        Create(
            facts.Engine,
            new()
            {
                Name = facts.Name,
                Programs = programs,
                Time = time,
            }
        );

    /// <summary>Null for an engine of a later version.</summary>
    public static ILogRules? LogRulesOf(string engine) => Array.Find(All, known => known.Name == engine).Log;
}
