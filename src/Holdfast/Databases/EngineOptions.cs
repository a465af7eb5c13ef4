using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Workers.Databases;

namespace Holdfast.Cli.Databases;

/// <summary>The options that say which server runs, or whose programs are used. Each command makes its own: a symbol belongs to one command.</summary>
internal sealed class EngineOptions
{
    private readonly Option<string> _engine = new("--engine") { Description = "postgresql or mariadb.", HelpName = "ENGINE", DefaultValueFactory = _ => PostgresEngine.EngineName };
    private readonly Option<string?> _data = Arguments.Text("--data", "The server's data directory.", "DIRECTORY");
    private readonly Option<string?> _user = Arguments.Text("--user", "The superuser to connect as. The default is postgres, or root for MariaDB.", "USER");
    private readonly Option<string?> _socket = Arguments.Text("--socket", "MariaDB's socket. PostgreSQL's socket is detected from its data directory.", "FILE");
    private readonly Option<string?> _programs = Arguments.Text("--programs", "PostgreSQL's bin directory. The default is the distribution's directory for that version.", "DIRECTORY");

    public EngineOptions() => _engine.AcceptOnlyFromAmong([.. DatabaseEngines.Names]);

    /// <summary>Adds what a command needs that reads a running server.</summary>
    public T AddTo<T>(T command)
        where T : Command
    {
        command.Add(_engine);
        command.Add(_data);
        command.Add(_user);
        command.Add(_socket);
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

    /// <summary>The engine of the server that runs here.</summary>
    public IDatabaseEngine Running(Invocation run, string name) =>
        DatabaseEngines.Running(run.Get(_engine)!, name, Data(run), run.Get(_user), run.Get(_socket), run.Get(_programs), run.Surroundings.Time);

    /// <summary>The engine that a chain was made with.</summary>
    /// <exception cref="HoldfastException"><c>database.engine-unknown</c></exception>
    public IDatabaseEngine Of(Invocation run, DatabaseFacts facts) => DatabaseEngines.Of(facts, run.Get(_programs), run.Surroundings.Time);

    public string? Programs(Invocation run) => run.Get(_programs);

    private string Data(Invocation run) => run.Get(_data) ?? throw new UsageException("option-missing", "--data is required: the server's data directory.", "Find it with: show data_directory");
}
