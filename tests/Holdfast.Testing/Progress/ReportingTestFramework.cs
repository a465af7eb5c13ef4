using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Holdfast.Testing;

/// <summary>xUnit, with a <see cref="ProgressJournal"/> for the runner. All test projects use it.</summary>
public sealed class ReportingTestFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        Environment.GetEnvironmentVariable(ProgressJournal.Variable) is { } path
            ? new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink, path)
            : base.CreateExecutor(assemblyName);

    private sealed class Executor(
        AssemblyName assembly,
        ISourceInformationProvider sources,
        IMessageSink diagnostics,
        string path
    ) : XunitTestFrameworkExecutor(assembly, sources, diagnostics)
    {
        protected override void RunTestCases(
            IEnumerable<IXunitTestCase> testCases,
            IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions
        )
        {
            ProgressJournal.Create(path);
            var sink = new DelegatingMessageSink(executionMessageSink, Record);
            base.RunTestCases(testCases, sink, executionOptions);
        }

        // A collection and a class start by creating their fixtures. A test includes its constructor and its disposal.
        private void Record(IMessageSinkMessage message)
        {
            if (message is ITestCollectionStarting or ITestClassStarting or ITestStarting)
                Append((ITestCollectionMessage)message, ((IExecutionMessage)message).TestCases);
            else if (message is ITestFinished finished)
                Append(finished, []);
        }

        private void Append(ITestCollectionMessage message, IEnumerable<ITestCase> running) =>
            ProgressJournal.Append(
                path,
                message.TestCollection.UniqueID,
                running.Select(test => $"{test.TestMethod.TestClass.Class.Name}.{test.TestMethod.Method.Name}")
            );
    }
}
