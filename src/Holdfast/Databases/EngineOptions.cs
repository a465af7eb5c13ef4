using System.CommandLine;
using System.CommandLine.Parsing;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Databases;
using Holdfast.Protection.Databases;

namespace Holdfast.Cli.Databases;

/// <summary>The options that say which server runs, or whose programs are used.</summary>
internal sealed class EngineOptions
{
    private readonly Option<string> _engine = new("--engine")
    {
        Description = $"{EngineCapabilities.Choices}.",
        HelpName = "ENGINE",
        DefaultValueFactory = _ => EngineCapabilities.Default.Name,
    };
    private readonly Option<string?> _data = Arguments.Text("--data", "The server's data directory.", "DIRECTORY");
    private readonly Option<string?> _user = Arguments.Text(
        "--user",
        "The superuser to connect as. The default is postgres, or root for MariaDB and MySQL.",
        "USER"
    );
    private readonly Option<string?> _socket = Arguments.Text(
        "--socket",
        "MariaDB's or MySQL's socket. The default is that of the server on the data directory.",
        "FILE"
    );
    private readonly Option<string?> _optionFile = Arguments.Text(
        "--option-file",
        "A MariaDB or MySQL option file with the user and password under [client].",
        "FILE"
    );
    private readonly Option<string?> _programs = Arguments.Text(
        "--programs",
        "The directory of the database server's programs. The default is the distribution's.",
        "DIRECTORY"
    );

    public EngineOptions() => _engine.AcceptOnlyFromAmong([.. EngineCapabilities.Names]);

    /// <summary>Adds what a command needs that reads a running server.</summary>
    public T AddTo<T>(T command)
        where T : Command
    {
        command.Add(_engine);
        command.Add(_data);
        command.Add(_user);
        command.Add(_socket);
        command.Add(_optionFile);
        command.Add(_programs);
        return command;
    }

    /// <summary>Adds what a command needs that works on restored files.</summary>
    public T AddProgramsTo<T>(T command)
        where T : Command
    {
        command.Add(_programs);
        return command;
    }

    public bool UsesSpool(CommandResult parsed) =>
        EngineCapabilities.Find(parsed.GetResult(_engine)?.Tokens is [var name] ? name.Value : null)?.UsesSpool == true;

    public EngineCapabilities Capabilities(Invocation run) => EngineCapabilities.Find(run.Get(_engine))!;

    /// <summary>The engine of the server that runs here.</summary>
    /// <param name="spool">The spool of a log backup, which then needs no data directory.</param>
    public IDatabaseEngine Running(Invocation run, string name, string? spool = null, string? cloneDirectory = null)
    {
        var engine = Capabilities(run);
        var foreign =
            spool is not null && !engine.UsesSpool ? "--spool"
            : cloneDirectory is not null && !engine.UsesClone ? "--clone-directory"
            : run.Has(_optionFile) && !engine.UsesBinaryLog ? _optionFile.Name
            : null;
        if (foreign is not null)
            throw new UsageException(
                "engine-option",
                $"{foreign} does not apply to {engine.Title}.",
                "Check --engine."
            );
        DatabaseOptions options = new()
        {
            Name = name,
            DataFolder = spool is null ? Data(run) : null,
            Spool = spool,
            User = run.Get(_user),
            Socket = run.Get(_socket),
            OptionFile = run.Get(_optionFile),
            CloneDirectory = cloneDirectory,
            Programs = Programs(run),
            Time = run.Surroundings.Time,
        };
        return DatabaseEngines.Create(engine.Name, options);
    }

    /// <summary>The engine that a chain was made with.</summary>
    /// <exception cref="HoldfastException"><c>database.engine-unknown</c></exception>
    public IDatabaseEngine Of(Invocation run, DatabaseFacts facts) =>
        DatabaseEngines.Of(facts, run.Get(_programs), run.Surroundings.Time);

    public string? Programs(Invocation run) => run.Get(_programs);

    private string Data(Invocation run) =>
        run.Get(_data)
        ?? throw new UsageException(
            "option-missing",
            "--data is required: the server's data directory.",
            "Find it with: show data_directory, or select @@datadir"
        );
}
