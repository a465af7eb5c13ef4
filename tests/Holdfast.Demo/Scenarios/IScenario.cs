using Holdfast.Lab;

namespace Holdfast.Demo.Scenarios;

/// <summary>A story that <c>./demo --scenario NAME</c> tells. Every class that implements this is offered.</summary>
internal interface IScenario
{
    string Name { get; }

    /// <summary>Adds the disks and networks that it needs to the lab.</summary>
    LabOptions Equip(LabOptions lab) => lab;

    /// <summary>Runs it, and measures it with a client and the lab's observer, never with the product.</summary>
    /// <exception cref="InvalidOperationException">A step or a check failed.</exception>
    Task<ScenarioResult> RunAsync(ScenarioSite site);
}
