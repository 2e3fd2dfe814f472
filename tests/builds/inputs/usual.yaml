name: m1
initial-cluster: m1=http://m1:2380,m2=http://m2:2380,m3=http://m3:2380
election-timeout: 1000
