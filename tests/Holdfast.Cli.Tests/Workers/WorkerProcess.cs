using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Holdfast.Contracts.Helpers.Jobs;

namespace Holdfast.Cli.Tests.Workers;

/// <summary>A real <c>holdfast worker</c>, to which the test is the agent.</summary>
internal sealed class WorkerProcess : IDisposable
{
    private readonly TestProcess _process;

    private WorkerProcess(TestProcess process) => _process = process;

    public static WorkerProcess Start(string kind, WorkerAssignment assignment)
    {
        var process = TestProcess.Start(new ProcessStartInfo(ProductProgram.FileName, ProductProgram.Arguments("worker", kind)) { RedirectStandardInput = true });
        var worker = new WorkerProcess(process);
        worker.Write(JsonSerializer.Serialize(assignment, WorkerJson.Default.WorkerAssignment));
        return worker;
    }

    /// <summary>What the kernel counted of its reads so far: files, the vault, the runtime's own.</summary>
    public long KernelReadBytes =>
        long.Parse(File.ReadLines($"/proc/{_process.Id}/io").Single(line => line.StartsWith("rchar:", StringComparison.Ordinal))["rchar:".Length..], CultureInfo.InvariantCulture);

    public void Answer(WorkerAnswer answer) => Write(JsonSerializer.Serialize(answer, WorkerJson.Default.WorkerAnswer));

    /// <summary>The next that it says of one kind; what else it says meanwhile is passed over.</summary>
    public async Task<T> NextAsync<T>()
        where T : WorkerMessage
    {
        var waited = Stopwatch.StartNew();
        while (await _process.ReadLineAsync() is { } line)
        {
            if (waited.Elapsed > Wait.Limit) throw new TimeoutException($"The worker sent no {typeof(T).Name}. Last message: {line}");
            switch (WorkerJson.Read(System.Text.Encoding.UTF8.GetBytes(line)))
            {
                case T wanted: return wanted;
                case WorkerMessage.Result result: throw new InvalidOperationException($"It ended instead: {result.Reason}");
            }
        }

        throw new InvalidOperationException($"It ended without a word.\n{_process.Errors}");
    }

    /// <summary>Holds it still, so that what is counted is all there will be.</summary>
    public void Freeze() => Signal(ProcessSignal.Stop);

    public async Task KillAsync()
    {
        Signal(ProcessSignal.Kill);
        await EndedAsync();
    }

    public Task EndedAsync() => Wait.UntilAsync(() => _process.HasExited, "the worker's exit");

    public void Dispose() => _process.Dispose();

    private void Signal(ProcessSignal signal)
    {
        Assert.False(_process.HasExited, _process.Errors);
        _process.Signal(signal);
    }

    private void Write(string line) => _process.Input.WriteLine(line);
}
