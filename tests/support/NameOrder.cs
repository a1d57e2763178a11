using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer<Strongroom.Tests.NameOrder>]
[assembly: TestClassOrderer<Strongroom.Tests.NameOrder>]
[assembly: TestMethodOrderer<Strongroom.Tests.NameOrder>]
[assembly: TestCaseOrderer<Strongroom.Tests.NameOrder>]

namespace Strongroom.Tests;

/// <summary>
/// Starts tests in the order of their names. xunit's own order depends on the folder of the clone.
/// With that order, a test that another test disturbs would fail in some clones and pass in others.
/// </summary>
public sealed class NameOrder : ITestCollectionOrderer, ITestClassOrderer, ITestMethodOrderer, ITestCaseOrderer
{
    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection => [.. testCollections.OrderBy(one => one.TestCollectionDisplayName, StringComparer.Ordinal)];

    public IReadOnlyCollection<TTestClass?> OrderTestClasses<TTestClass>(IReadOnlyCollection<TTestClass?> testClasses)
        where TTestClass : notnull, ITestClass => [.. testClasses.OrderBy(one => one?.TestClassName, StringComparer.Ordinal)];

    public IReadOnlyCollection<TTestMethod?> OrderTestMethods<TTestMethod>(IReadOnlyCollection<TTestMethod?> testMethods)
        where TTestMethod : notnull, ITestMethod => [.. testMethods.OrderBy(one => one?.MethodName, StringComparer.Ordinal)];

    public IReadOnlyCollection<TTestCase> OrderTestCases<TTestCase>(IReadOnlyCollection<TTestCase> testCases)
        where TTestCase : notnull, ITestCase => [.. testCases.OrderBy(one => one.TestCaseDisplayName, StringComparer.Ordinal)];
}
