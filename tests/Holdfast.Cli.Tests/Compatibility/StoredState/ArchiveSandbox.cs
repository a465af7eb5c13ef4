using System.Diagnostics;

namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>A release's archive in <c>sandbox.sh</c>, which runs the scripts of a test class in turn.</summary>
public class ArchiveSandbox : IAsyncLifetime
{
    private const string StatusPrefix = "script-status=";

    /// <summary>The exit code of <c>same</c> in <c>site.sh</c>.</summary>
    private const string DifferentData = "90";

    private TestProcess? _shell;

    /// <summary>Gets the commands that unpack the archive.</summary>
    protected virtual string Unpack => """tar -xJf "$inputs/c1d8ed89.tar.xz"; mount_files""";

    private string ScriptLoop =>
        $"""
            set +x
            . "$inputs/site.sh"
            install_build "$dist" "$inputs"
            {Unpack}
            set +e
            while IFS= read -r -d '' script; do
              (set -ex; eval "$script") </dev/null
              printf '\n{StatusPrefix}%s\n' $?
            done
            """;

    private TestProcess Shell => _shell ?? throw new InvalidOperationException(RootFactAttribute.Problem);

    public virtual Task InitializeAsync()
    {
        if (RootFactAttribute.Problem is not null)
            return Task.CompletedTask;

        var inputs = Path.Combine(Repository.Root, "tests/Holdfast.Cli.Tests/Compatibility/StoredState");
        var start = new ProcessStartInfo(Path.Combine(inputs, "sandbox.sh"), [ScriptLoop])
        {
            RedirectStandardInput = true,
        };

        // A node needs the leash and the program side by side, as only a published build has them.
        var program = Environment.GetEnvironmentVariable("HOLDFAST_PROGRAM");
        start.Environment["dist"] = Path.GetDirectoryName(program) ?? Path.Combine(Repository.Root, "dist");
        start.Environment["inputs"] = inputs;
        start.Environment["HOLDFAST_KEY_CACHE"] = "off";
        _shell = TestProcess.Start(start);
        return Task.CompletedTask;
    }

    /// <summary>Runs a script until its first failing command, and returns its standard output.</summary>
    /// <exception cref="SafetyViolationException">It found lost or different data.</exception>
    public async Task<string> RunAsync(string script)
    {
        var traceStart = Shell.Errors.Length;
        await Shell.Input.WriteAsync($"{script}\0");
        await Shell.Input.FlushAsync();

        List<string> lines = [];
        string? line;
        while ((line = await Shell.ReadLineAsync())?.StartsWith(StatusPrefix, StringComparison.Ordinal) == false)
            lines.Add(line);

        var (status, output) = (line?[StatusPrefix.Length..], string.Join('\n', lines));
        var failure = $"The script exited with {status ?? "the sandbox"}:\n{output}\n{Shell.Errors[traceStart..]}";
        if (status == DifferentData)
            throw new SafetyViolationException(failure);
        Assert.True(status == "0", failure);
        return output;
    }

    /// <summary>Returns the path by which this process reaches a file of the archive.</summary>
    public string Resolve(string path) => $"/proc/{Shell.Id}/root/run/site/{path}";

    /// <summary>Returns the lines of a file in which the generator recorded what the release reported.</summary>
    public string[] Expected(string name) => File.ReadAllLines(Resolve($"expected/{name}"));

    public Task DisposeAsync()
    {
        _shell?.Dispose();
        return Task.CompletedTask;
    }
}
