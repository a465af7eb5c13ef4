using System.Globalization;
using System.Xml.Linq;

namespace Holdfast.TestRunner;

/// <summary>Reads the results that <c>dotnet test</c> wrote.</summary>
internal static class TrxReport
{
    private static readonly XNamespace Trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    /// <summary>Returns at least one result for each expected test. One that the report lacks has failed.</summary>
    /// <param name="report">Null if the test host wrote none.</param>
    public static IReadOnlyList<TestResult> Read(XDocument? report, string path, IReadOnlyList<TestMethod> expected)
    {
        var methods = (report?.Descendants(Trx + "UnitTest") ?? []).ToDictionary(
            test => (string)test.Attribute("id")!,
            test => NameOf(test.Element(Trx + "TestMethod")!)
        );
        var rows = (report?.Descendants(Trx + "UnitTestResult") ?? []).ToLookup(row =>
            methods[(string)row.Attribute("testId")!]
        );
        return
        [
            .. from method in expected
            from row in rows[method.Name].DefaultIfEmpty()
            select (row is null ? Missing(method) : Parse(method, row)) with
            {
                Reports = [path],
            },
        ];
    }

    private static string NameOf(XElement method) =>
        $"{(string?)method.Attribute("className")}.{(string?)method.Attribute("name")}";

    private static TestResult Missing(TestMethod method) =>
        new(method, method.Name, Outcome.Failed, TimeSpan.Zero, "No result: the test host crashed or was stopped.")
        {
            IsMissing = true,
        };

    private static TestResult Parse(TestMethod method, XElement row) =>
        new(
            method,
            (string)row.Attribute("testName")!,
            (string?)row.Attribute("outcome") switch
            {
                "Passed" => Outcome.Passed,
                "NotExecuted" => Outcome.Skipped,
                _ => Outcome.Failed,
            },
            TimeSpan.Parse((string?)row.Attribute("duration") ?? "0", CultureInfo.InvariantCulture),
            row.Descendants(Trx + "Message").FirstOrDefault()?.Value ?? ""
        );
}
