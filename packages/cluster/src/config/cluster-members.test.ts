// SPDX-License-Identifier: Apache-2.0
import { planMembers } from '../launcher/port-plan.ts';
import { formatClusterMembers, formatIngressEndpoints, parseClusterMembers } from './cluster-members.ts';

const TEXT = '0,a:9002,a:9003,a:9004,a:9005,a:9001|1,b:9102,b:9103,b:9104,b:9105,b:9101';

describe('the list of members', () => {
  it('is the same after reading and writing, and starts with the lowest id', () => {
    const members = parseClusterMembers(TEXT.split('|').reverse().join('|'));
    expect(formatClusterMembers(members)).toBe(TEXT);
    expect(formatIngressEndpoints(members)).toBe('0=a:9002,1=b:9102');
  });

  it('follows from the port plan', () => {
    expect(formatClusterMembers(planMembers(['a', 'b']))).toBe(TEXT);
  });

  it.each([
    ['', 'no members'],
    ['0,a:1,a:2,a:3,a:4', 'expected id,ingress,'],
    ['x,a:1,a:2,a:3,a:4,a:5', 'expected id,ingress,'],
    ['0,a:1,a,a:3,a:4,a:5', 'not an endpoint of the form host:port: a'],
    ['0,a:1,a:2,a:3,a:4,a:5|0,b:1,b:2,b:3,b:4,b:5', 'two members with the same id'],
  ])('is rejected with the reason: %s', (text, problem) => {
    expect(() => parseClusterMembers(text)).toThrow(problem);
  });
});
