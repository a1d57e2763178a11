using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework<Strongroom.Tests.SystemTests>]

namespace Strongroom.Tests;

/// <summary>
/// Skips the tests with <see cref="SystemTestAttribute"/> unless they are enabled. This happens when xunit finds the tests, so their fixtures and
/// constructors start nothing.
/// </summary>
public sealed class SystemTests : XunitTestFramework
{
    private const string Variable = "STRONGROOM_SYSTEM_TESTS";

    private static bool AreEnabled => Environment.GetEnvironmentVariable(Variable) == "1";

    /// <summary>Fails a test that is not marked as a system test, even on a machine that has what it needs.</summary>
    public static void Require(string needs) => Assert.True(AreEnabled, $"This test needs {needs}. Mark it with [SystemTest].");

    protected override ITestFrameworkDiscoverer CreateDiscoverer(Assembly assembly) =>
        base.CreateDiscoverer(assembly) is var usual && AreEnabled ? usual : new Skipping(((XunitTestFrameworkDiscoverer)usual).TestAssembly);

    private sealed class Skipping(IXunitTestAssembly assembly) : XunitTestFrameworkDiscoverer(assembly)
    {
        protected override ValueTask<bool> FindTestsForMethod(
            IXunitTestMethod testMethod,
            ITestFrameworkDiscoveryOptions discoveryOptions,
            Func<ITestCase, ValueTask<bool>> discoveryCallback
        )
        {
            if (testMethod.FactAttributes.FirstOrDefault() is not { } fact || !testMethod.Traits.TryGetValue(SystemTestAttribute.Trait, out var needs))
            {
                return base.FindTestsForMethod(testMethod, discoveryOptions, discoveryCallback);
            }

            return discoveryCallback(
                new XunitTestCase(
                    testMethod,
                    $"{testMethod.TestClass.TestClassName}.{testMethod.MethodName}",
                    UniqueIDGenerator.ForTestCase(testMethod.UniqueID, null, null),
                    fact.Explicit,
                    skipReason: $"Needs {string.Join(" and ", needs)}. Run ./test system, or set {Variable}=1.",
                    traits: TestIntrospectionHelper.GetTraits(testMethod, dataRow: null),
                    sourceFilePath: fact.SourceFilePath,
                    sourceLineNumber: fact.SourceLineNumber
                )
            );
        }
    }
}
